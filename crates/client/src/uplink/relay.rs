//! Copies HTTP/2 frames between tonic and a node, and adds PINGs between the data: often, until the link has
//! proved to be fast.
//!
//! The node echoes a PING's eight bytes (RFC 9113, section 6.7), which here count the bytes sent before it. tonic has no
//! way to send one at a chosen place. It must send none of its own, because it doesn't get the answers.

use std::io;

use tokio::io::{AsyncBufReadExt as _, AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, BufReader};

use super::{BUFFER_BYTES, Meter};

/// The length of the greeting before a client's first frame.
const PREFACE_BYTES: usize = 24;
const HEADER_BYTES: usize = 9;
/// The data between two pings on a slow link. At 16 kbit/s, it still arrives well within a ping's timeout.
const PIECE_BYTES: usize = 4 << 10;
const DATA: u8 = 0;
const PING_HEADER: [u8; HEADER_BYTES] = [0, 0, 8, 6, 0, 0, 0, 0, 0];
const PING_ACK_HEADER: [u8; HEADER_BYTES] = [0, 0, 8, 6, 1, 0, 0, 0, 0];

/// Runs until either side closes its connection.
pub(super) async fn run(
    caller: impl AsyncRead + AsyncWrite,
    node: impl AsyncRead + AsyncWrite,
    meter: &Meter,
) -> io::Result<()> {
    let (from_caller, to_caller) = tokio::io::split(caller);
    let (from_node, to_node) = tokio::io::split(node);
    tokio::select! {
        biased;
        ended = receive(BufReader::new(from_node), to_caller, meter) => ended,
        ended = send(from_caller, to_node, meter) => ended,
    }
}

async fn send(caller: impl AsyncRead + Unpin, mut node: impl AsyncWrite + Unpin, meter: &Meter) -> io::Result<()> {
    let mut caller = BufReader::with_capacity(BUFFER_BYTES, caller);
    let mut preface = [0; PREFACE_BYTES];
    caller.read_exact(&mut preface).await?;

    // The settings must be the first frame.
    let settings = read_frame(&mut caller).await?;
    write(&mut node, &[&preface[..], &settings].concat()).await?;
    loop {
        let is_ping_wanted = tokio::select! {
            biased;
            _ = caller.fill_buf() => false,
            () = meter.ping_wanted.notified() => true,
        };

        if is_ping_wanted {
            write(&mut node, &ping(meter.record_sent(0))).await?;
        } else if meter.is_fast() {
            let batch = read_batch(&mut caller, meter).await?;
            write(&mut node, &batch).await?;
        } else {
            let frame = read_frame(&mut caller).await?;
            write_in_pieces(&mut node, &frame, meter).await?;
        }
    }
}

/// Returns the frames that are ready, followed by one ping.
async fn read_batch(caller: &mut BufReader<impl AsyncRead + Unpin>, meter: &Meter) -> io::Result<Vec<u8>> {
    let mut batch = Vec::with_capacity(BUFFER_BYTES);
    let mut data_bytes = 0;
    while batch.is_empty() || (batch.len() < BUFFER_BYTES && !caller.buffer().is_empty()) {
        let frame = read_frame(caller).await?;
        data_bytes += data(&frame).len();
        batch.extend_from_slice(&frame);
    }

    if data_bytes > 0 {
        batch.extend_from_slice(&ping(meter.record_sent(data_bytes)));
    }
    Ok(batch)
}

/// Splits a DATA frame, and adds a ping to each piece. Each is written alone, because the node can only read a TLS record
/// once it is complete.
async fn write_in_pieces(node: &mut (impl AsyncWrite + Unpin), frame: &[u8], meter: &Meter) -> io::Result<()> {
    let mut rest = data(frame);
    if rest.is_empty() {
        return write(node, frame).await;
    }

    let stream = &frame[5..HEADER_BYTES];
    while !rest.is_empty() {
        let (piece, later) = rest.split_at(rest.len().min(PIECE_BYTES));
        rest = later;

        // tonic pads no frame, so the only flag is the one that ends the stream.
        let flags = if rest.is_empty() { frame[4] } else { 0 };
        let [.., high, low] = piece.len().to_be_bytes();
        let sent = meter.record_sent(piece.len());
        let bytes = [&[0, high, low, DATA, flags][..], stream, piece, &ping(sent)].concat();
        write(node, &bytes).await?;
    }
    Ok(())
}

/// Returns the payload of a DATA frame, and nothing for other frames.
fn data(frame: &[u8]) -> &[u8] {
    if frame[3] == DATA { &frame[HEADER_BYTES..] } else { &[] }
}

async fn write(node: &mut (impl AsyncWrite + Unpin), bytes: &[u8]) -> io::Result<()> {
    node.write_all(bytes).await?;
    node.flush().await
}

async fn receive(
    mut node: impl AsyncRead + Unpin,
    mut caller: impl AsyncWrite + Unpin,
    meter: &Meter,
) -> io::Result<()> {
    loop {
        let frame = read_frame(&mut node).await?;
        meter.heard.send_replace(());

        match frame.strip_prefix(&PING_ACK_HEADER).and_then(|payload| payload.try_into().ok()) {
            Some(count) => meter.record_delivered(u64::from_be_bytes(count)),
            None => caller.write_all(&frame).await?,
        }
    }
}

/// Reads a frame with its header. Its length has 24 bits, which bounds the memory.
async fn read_frame(from: &mut (impl AsyncRead + Unpin)) -> io::Result<Vec<u8>> {
    let mut header = [0; HEADER_BYTES];
    from.read_exact(&mut header).await?;
    let length = u32::from_be_bytes([0, header[0], header[1], header[2]]) as usize;

    let mut frame = vec![0; HEADER_BYTES + length];
    frame[..HEADER_BYTES].copy_from_slice(&header);
    from.read_exact(&mut frame[HEADER_BYTES..]).await?;
    Ok(frame)
}

fn ping(sent: u64) -> Vec<u8> {
    [&PING_HEADER[..], &sent.to_be_bytes()].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    const SETTINGS: [u8; 9] = [0, 0, 0, 4, 0, 0, 0, 0, 0];
    const THREE_BYTES: [u8; 12] = [0, 0, 3, DATA, 0, 0, 0, 0, 1, 7, 7, 7];

    #[tokio::test]
    async fn pings_count_the_data_before_them() {
        let meter = Meter::default();
        let start = [&[0; PREFACE_BYTES][..], &SETTINGS].concat();
        let request = [&start[..], &THREE_BYTES, &THREE_BYTES].concat();
        let mut sent = Vec::new();
        send(&request[..], &mut sent, &meter).await.unwrap_err();
        assert_eq!(sent, [&start[..], &THREE_BYTES, &ping(3), &THREE_BYTES, &ping(6)].concat());

        let response = [&PING_ACK_HEADER[..], &3_u64.to_be_bytes(), &ping(9)].concat();
        let mut received = Vec::new();
        receive(&response[..], &mut received, &meter).await.unwrap_err();
        assert_eq!(received, ping(9), "the node's own pings get through");
        assert_eq!(meter.traffic.borrow().delivered, 3);
    }

    #[tokio::test]
    async fn only_a_slow_link_gets_pieces() {
        let frame =
            |high: u8, flags: u8| [vec![0, high, 0, DATA, flags, 0, 0, 0, 1], vec![7; usize::from(high) << 8]].concat();
        let start = [&[0; PREFACE_BYTES][..], &SETTINGS].concat();
        let request = [&start[..], &frame(17, 1)].concat();
        let meter = Meter::default();

        let mut sent = Vec::new();
        send(&request[..], &mut sent, &meter).await.unwrap_err();
        assert_eq!(sent, [start, frame(16, 0), ping(4_096), frame(1, 1), ping(4_352)].concat());

        let total = meter.record_sent(1 << 30);
        meter.record_delivered(total);
        sent.clear();
        send(&request[..], &mut sent, &meter).await.unwrap_err();
        assert_eq!(sent, [request, ping(total + 4_352)].concat());
    }

    #[tokio::test]
    async fn random_frames_pass_unchanged() {
        for seed in 0..500_u32 {
            let mut noise = [0; 256];
            blake3::Hasher::new().update(&seed.to_le_bytes()).finalize_xof().fill(&mut noise);
            // Mostly zeros, so that many frames are short enough to be complete.
            let noise = noise.map(|byte| if byte < 16 { byte % 8 } else { 0 });

            let mut received = Vec::new();
            let error = receive(&noise[..], &mut received, &Meter::default()).await.unwrap_err();
            assert!(error.kind() == io::ErrorKind::UnexpectedEof && noise.starts_with(&received), "seed {seed}");
        }
    }
}

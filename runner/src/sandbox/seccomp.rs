//! The seccomp filter of every sandbox. It denies parts of the kernel that coursework doesn't need.
//!
//! Everything else stays allowed, including `ptrace` and `personality` for debuggers and sanitizers. The filter also
//! covers 32-bit programs, because systems courses compile with `-m32`. See `seccomp(2)` for the format.
//!
//! The filter is written by hand, because `seccompiler` kills 32-bit programs and `libseccomp` must be installed.

/// `AUDIT_ARCH_X86_64`, `AUDIT_ARCH_I386`, `AUDIT_ARCH_AARCH64` and `AUDIT_ARCH_ARM`.
const ARCHITECTURES: [u32; 4] = [0xc000_003e, 0x4000_0003, 0xc000_00b7, 0x4000_0028];
/// The denied system calls, with their numbers on each of the [`ARCHITECTURES`].
const DENIED: [(&str, [u32; 4]); 34] = [
    ("acct", [163, 51, 89, 51]),
    ("add_key", [248, 286, 217, 309]),
    ("bpf", [321, 357, 280, 386]),
    ("delete_module", [176, 129, 106, 129]),
    ("fanotify_init", [300, 338, 262, 367]),
    ("finit_module", [313, 350, 273, 379]),
    ("fsconfig", [431, 431, 431, 431]),
    ("fsmount", [432, 432, 432, 432]),
    ("fsopen", [430, 430, 430, 430]),
    ("fspick", [433, 433, 433, 433]),
    ("init_module", [175, 128, 105, 128]),
    ("io_uring_enter", [426, 426, 426, 426]),
    ("io_uring_register", [427, 427, 427, 427]),
    ("io_uring_setup", [425, 425, 425, 425]),
    ("kexec_load", [246, 283, 104, 347]),
    ("keyctl", [250, 288, 219, 311]),
    ("mount", [165, 21, 40, 21]),
    ("mount_setattr", [442, 442, 442, 442]),
    ("move_mount", [429, 429, 429, 429]),
    ("move_pages", [279, 317, 239, 344]),
    ("open_by_handle_at", [304, 342, 265, 371]),
    ("open_tree", [428, 428, 428, 428]),
    ("perf_event_open", [298, 336, 241, 364]),
    ("pivot_root", [155, 217, 41, 218]),
    ("quotactl", [179, 131, 60, 131]),
    ("reboot", [169, 88, 142, 88]),
    ("request_key", [249, 287, 218, 310]),
    ("setns", [308, 346, 268, 375]),
    ("swapoff", [168, 115, 225, 115]),
    ("swapon", [167, 87, 224, 87]),
    ("syslog", [103, 103, 116, 103]),
    ("umount2", [166, 52, 39, 52]),
    ("unshare", [272, 310, 97, 337]),
    ("userfaultfd", [323, 374, 282, 388]),
];
/// Calls of the x32 interface have this bit, and would otherwise miss the list.
const X32_BIT: u32 = 0x4000_0000;

const LOAD: u16 = 0x20;
const JUMP_IF_EQUAL: u16 = 0x15;
const JUMP_IF_SET: u16 = 0x45;
const RETURN: u16 = 0x06;
const NUMBER_OFFSET: u32 = 0;
const ARCHITECTURE_OFFSET: u32 = 4;
const ALLOW: u32 = 0x7fff_0000;
/// Fails with `ENOSYS`, so that libraries fall back as they do on a kernel without the call.
const DENY: u32 = 0x0005_0000 | 0x26;

/// Encodes an instruction. A jump skips `skip` instructions if its condition is false.
fn instruction(code: u16, value: u32, skip: u8) -> Vec<u8> {
    [&code.to_ne_bytes()[..], &[0, skip], &value.to_ne_bytes()].concat()
}

/// Returns the BPF program for bubblewrap's `--seccomp`. On other architectures it allows everything.
pub fn filter() -> Vec<u8> {
    let mut program = vec![instruction(LOAD, ARCHITECTURE_OFFSET, 0)];
    for (column, architecture) in ARCHITECTURES.into_iter().enumerate() {
        let conditions = DENIED.iter().map(|(_, numbers)| instruction(JUMP_IF_EQUAL, numbers[column], 1));
        let mut block = vec![instruction(LOAD, NUMBER_OFFSET, 0)];
        for condition in conditions.chain([instruction(JUMP_IF_SET, X32_BIT, 1)]) {
            block.extend([condition, instruction(RETURN, DENY, 0)]);
        }
        block.push(instruction(RETURN, ALLOW, 0));
        program.push(instruction(JUMP_IF_EQUAL, architecture, u8::try_from(block.len()).expect("the list is short")));
        program.extend(block);
    }
    program.push(instruction(RETURN, ALLOW, 0));
    program.concat()
}

//! Tests of container images, and of the writable root file system that each run gets.

use std::fs;
use std::net::{TcpListener, TcpStream};
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::common::{Fixture, RunOutput};

/// Creates a bundle that runs `script`, and builds a tiny container image. Returns the fixture and the paths of the
/// image's two archives, one in Docker's format and one in OCI's.
fn with_image(script: &str) -> (Fixture, [String; 2]) {
    let fixture = Fixture::new().autograder(&format!("{script}\necho '{{\"score\": 1}}' > results/results.json"));
    let files = crate::tiny_image::build(&fixture.path("image")).map(|path| path.display().to_string());
    (fixture, files)
}

/// Runs `lectern-runner image`, and returns its JSON or its error message.
fn image(fixture: &Fixture, arguments: &[&str]) -> Result<Value, String> {
    let run = fixture.run_json(&[&["image"], arguments].concat());
    if run.code == 0 { Ok(run.outcome) } else { Err(run.stderr) }
}

#[test]
#[ignore = "needs bubblewrap"]
fn checker_runs_in_docker_and_oci_images() {
    let (fixture, files) = with_image("greet; [ -e /deleted ] || echo deleted; [ -e /usr/bin/git ] || echo alone");
    for file in &files {
        let run = fixture.check(&["--image", file]);
        assert_eq!((run.score(), run.log()), ("1", "hello\ndeleted\nalone\n"));
        fs::remove_dir_all(fixture.path("state/images")).unwrap();
    }
    assert_eq!(fs::read_dir(fixture.path("image/outside")).unwrap().count(), 0);
}

#[test]
#[ignore = "needs bubblewrap"]
fn only_changes_from_setup_persist() {
    let (fixture, [file, _]) =
        with_image("cat /etc/file /kept; echo changed | sudo -E env A=1 bash -c 'cat > /etc/file'");
    let fixture = fixture.bundle("setup.sh", "echo kept > /kept");
    for _ in 0..2 {
        let run = fixture.check(&["--image", &file, "--allow-setup"]);
        assert_eq!((run.score(), run.log()), ("1", "original\nkept\n"));
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn image_has_no_network_or_host_files() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    let script = format!(
        "(: > /dev/tcp/127.0.0.1/{port}) 2>/dev/null || echo refused; [ -e /proc/{} ] || echo alone; echo /tmp/*",
        std::process::id()
    );
    let (fixture, [file, _]) = with_image(&script);
    assert_eq!(fixture.check(&["--image", &file]).log(), "refused\nalone\n/tmp/*\n");
}

#[test]
#[ignore = "needs bubblewrap"]
fn disk_limit_covers_writes_to_system_folders() {
    let (fixture, [file, _]) = with_image("for i in {1..11}; do head -c 100M /dev/zero > /etc/$i; done; sleep 600");
    assert_eq!(fixture.check(&["--image", &file]).run_info["limit"], "files");
}

#[test]
#[ignore = "needs bubblewrap"]
fn writing_to_system_folders_does_not_change_host() {
    let files = "/lectern-x /etc/lectern-x /usr/local/bin/lectern-x /opt/lectern-x";
    let script =
        format!("cat {files} 2>/dev/null; echo x | tee {files} && echo '{{\"score\": 1}}' > results/results.json");
    let fixture = Fixture::new().autograder(&script);
    for _ in 0..2 {
        let run = fixture.check(&[]);
        assert_eq!((run.score(), run.log()), ("1", "x\n"));
    }
    assert!(!files.split(' ').any(|file| Path::new(file).exists()));
}

#[test]
#[ignore = "needs bubblewrap"]
fn sandboxed_script_can_create_a_user() {
    if !rustix::process::getuid().is_root() {
        return crate::skip::skip("only root's sandboxes have several users");
    }
    let script = r#"useradd -m pupil && sudo -u pupil id -un; echo '{"score": 1}' > results/results.json"#;
    assert_eq!(Fixture::new().autograder(script).check(&[]).log(), "pupil\n");
}

#[test]
#[ignore = "needs bubblewrap"]
fn non_root_user_runs_image() {
    if !rustix::process::getuid().is_root() {
        // If the suite is already running as a non-root user, the other tests cover this case.
        return;
    }
    let (fixture, [file, _]) = with_image("greet > /etc/file; cat /etc/file");
    fs::copy(env!("CARGO_BIN_EXE_lectern-runner"), fixture.path("lectern-runner")).unwrap();
    fs::create_dir(fixture.path("state")).unwrap();
    std::os::unix::fs::chown(fixture.path("state"), Some(65534), Some(65534)).unwrap();
    let mut command = Command::new(fixture.path("lectern-runner"));
    command.args(fixture.command(&["--image", &file]).get_args()).env("HOME", fixture.path("state"));
    assert_eq!(RunOutput::parse(&command.uid(65534).gid(65534).output().unwrap()).log(), "hello\n");
}

#[test]
#[ignore = "needs bubblewrap"]
fn default_image_is_used_until_it_is_removed() {
    let (fixture, [file, _]) = with_image("echo ${GREETING:-host}");
    let id = image(&fixture, &["install", &file, "--name", "default"]).unwrap()["id"].clone();
    assert_eq!(image(&fixture, &["list"]).unwrap()["images"], json!([{"id": id, "names": ["default"]}]));
    assert_eq!(fixture.check(&[]).log(), "hello\n");
    assert_eq!(fixture.check(&["--system", "/"]).log(), "host\n");
    image(&fixture, &["remove", "default"]).unwrap();
    assert_eq!(fixture.check(&[]).log(), "host\n");
    assert!(fixture.check(&["--image", id.as_str().unwrap()]).stderr.contains("image install"));
}

#[test]
#[ignore = "needs bubblewrap"]
fn damaged_image_cannot_be_installed() {
    let (fixture, [file, _]) = with_image("");
    let mut bytes = fs::read(&file).unwrap();
    let at = bytes.windows(9).rposition(|window| window == b"original\n").unwrap();
    bytes[at] = b'O';
    fs::write(&file, bytes).unwrap();
    assert!(image(&fixture, &["install", &file]).unwrap_err().contains("skopeo"));
    fs::write(&file, "text").unwrap();
    assert!(image(&fixture, &["install", &file]).unwrap_err().contains("can't be read as an image"));
    assert_eq!(image(&fixture, &["list"]).unwrap()["images"], json!([]));
}

/// A `docker-registry` process. It is killed on drop.
struct Registry(Child);

impl Drop for Registry {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn pinned_image_is_unchanged_when_its_tag_moves() {
    let (fixture, _) = with_image("greet");
    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let storage = json!({"filesystem": {"rootdirectory": fixture.path("registry")}});
    let config = json!({"version": "0.1", "storage": storage, "http": {"addr": address.to_string()}});
    fs::write(fixture.path("registry.yml"), config.to_string()).unwrap();
    let mut command = Command::new("docker-registry");
    command.arg("serve").arg(fixture.path("registry.yml")).stdout(Stdio::null()).stderr(Stdio::null());
    let Ok(registry) = command.spawn().map(Registry) else { return crate::skip::skip("docker-registry is missing") };
    let deadline = Instant::now() + Duration::from_mins(1);
    while TcpStream::connect(address).is_err() {
        assert!(Instant::now() < deadline, "the registry didn't start");
        std::thread::sleep(Duration::from_millis(20));
    }
    let tag = format!("{address}/cs101/tiny:1");
    let push = |greeting: &str| {
        let script = format!(
            "umoci config --image layout:tiny --config.env GREETING={greeting}
            skopeo copy --quiet --dest-tls-verify=false oci:layout:tiny docker://{tag}"
        );
        fixture.shell("image", &script);
    };
    push("first");
    let installed = image(&fixture, &["install", &tag]).unwrap();
    let pinned = installed["pinned"].as_str().unwrap();
    image(&fixture, &["remove", &tag]).unwrap();
    push("second");
    assert_eq!(fixture.check(&["--image", &tag]).log(), "second\n");
    assert_eq!(fixture.check(&["--image", pinned]).log(), "first\n");
    drop(registry);
    assert_eq!(fixture.check(&["--image", pinned]).log(), "first\n");
}

/// The image also lacks libraries that `lectern-check` needs.
#[test]
#[ignore = "needs bubblewrap"]
fn zstd_image_keeps_its_autograder_folder() {
    let (fixture, _) = with_image("cat data copy; echo submission/*; lectern-check student greet");
    let extend = "mkdir -p extra/submission; echo 144 | tee extra/data > extra/submission/sample
        umoci insert --rootless --image layout:tiny extra /autograder
        skopeo copy --quiet --dest-compress --dest-compress-format zstd oci:layout:tiny oci-archive:zstd.tar
        grep -q tar+zstd zstd.tar";
    fixture.shell("image", extend);
    let file = fixture.path("image/zstd.tar").display().to_string();
    let run = fixture.bundle("setup.sh", "cat data > copy").check(&["--image", &file, "--allow-setup"]);
    assert_eq!(run.log(), "144\n144\nsubmission/*\nhello\n");
}

#[test]
#[ignore = "needs bubblewrap"]
fn relative_paths_of_setup_are_also_at_the_top() {
    let fixture = Fixture::new().autograder("cat /made/a /autograder/made/a > results/a.tap");
    assert_eq!(fixture.bundle("setup.sh", "mkdir made; echo ok > made/a").check(&["--allow-setup"]).score(), "2");
}

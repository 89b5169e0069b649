use lectern_proto::v1;

use super::*;

fn profiles() -> (tempfile::TempDir, Profiles) {
    let dir = tempfile::tempdir().unwrap();
    let dirs = Dirs { config: dir.path().join("deep/config"), state: dir.path().join("state") };
    (dir, Profiles::new(dirs))
}

fn token(text: &str) -> SavedToken {
    SavedToken {
        token: Secret::new(text),
        token_id: "T1".into(),
        username: "ada".into(),
        expires_at_ms: 7,
        time_zone: "Europe/Berlin".into(),
    }
}

fn resolve(profiles: &Profiles, overrides: &Overrides, variables: &[(&str, &str)]) -> Result<Identity, ClientError> {
    profiles.resolve_with(overrides, |name| {
        variables.iter().find(|(key, _)| *key == name).map(|(_, value)| (*value).to_owned())
    })
}

#[cfg(unix)]
#[test]
fn saved_files_are_private() {
    use std::os::unix::fs::PermissionsExt as _;
    let (_dir, profiles) = profiles();
    profiles.connect("default", &"127.0.0.1:1".parse().unwrap(), &ClusterTrust::default(), "C1", &[]).unwrap();
    profiles.save_token("default", token("lct_1")).unwrap();
    let mode = |path: &Path| std::fs::metadata(path).unwrap().permissions().mode() & 0o777;
    assert_eq!(mode(&profiles.dirs.config), 0o700);
    assert_eq!(mode(&profiles.dirs.state), 0o700);
    assert_eq!(mode(&profiles.dirs.profiles()), 0o600);
    assert_eq!(mode(&profiles.dirs.tokens()), 0o600);
    std::fs::set_permissions(profiles.dirs.tokens(), std::fs::Permissions::from_mode(0o644)).unwrap();
    profiles.token("default").unwrap().unwrap();
    assert_eq!(mode(&profiles.dirs.tokens()), 0o600);
    let left: Vec<_> =
        std::fs::read_dir(&profiles.dirs.state).unwrap().map(|entry| entry.unwrap().file_name()).collect();
    assert_eq!(left.len(), 2, "{left:?}");
}

#[test]
fn flags_override_env_and_env_overrides_profile() {
    let (dir, profiles) = profiles();
    profiles
        .connect("default", &"127.0.0.1:1".parse().unwrap(), &ClusterTrust::default(), "C1", &["127.0.0.1:2".into()])
        .unwrap();
    profiles.save_token("default", token("lct_saved")).unwrap();

    let from_profile = resolve(&profiles, &Overrides::default(), &[]).unwrap();
    assert_eq!(from_profile.endpoints, ["127.0.0.1:1", "127.0.0.1:2"]);
    assert_eq!((from_profile.token.unwrap().expose(), from_profile.username.as_deref()), ("lct_saved", Some("ada")));

    let variables = [("LECTERN_ENDPOINTS", "127.0.0.1:3, 127.0.0.1:4"), ("LECTERN_TOKEN", "lct_env")];
    let from_env = resolve(&profiles, &Overrides::default(), &variables).unwrap();
    assert_eq!(from_env.endpoints, ["127.0.0.1:3", "127.0.0.1:4"]);
    assert_eq!(
        (from_env.token.unwrap().expose(), from_env.token_is_explicit, from_env.username),
        ("lct_env", true, None)
    );

    let file = dir.path().join("token");
    std::fs::write(&file, "lct_file\n").unwrap();
    let overrides = Overrides { endpoints: vec!["127.0.0.1:5".into()], token_file: Some(file), ..Overrides::default() };
    let from_flags = resolve(&profiles, &overrides, &variables).unwrap();
    assert_eq!((from_flags.endpoints, from_flags.token.unwrap().expose()), (vec!["127.0.0.1:5".into()], "lct_file"));
}

#[test]
fn owner_id_falls_back_to_token_hash() {
    let (_dir, profiles) = profiles();
    let [bob, eve] = ["lct_bob", "lct_eve"].map(Secret::new);
    let owner = |username: &str, token| profiles.owner("default", username, token);
    let by_token = owner("", Some(&bob));
    assert!(by_token != owner("", Some(&eve)) && !by_token.contains("lct_bob"), "{by_token}");
    assert_eq!(owner("bob", Some(&bob)), by_token, "without a cluster id the token hash is used");
    profiles.record_sign_in("default", &ClusterTrust::default(), "C1", &["127.0.0.1:1".into()]).unwrap();
    assert_eq!((owner("bob", Some(&bob)), owner("bob", Some(&eve))), ("bob in C1".into(), "bob in C1".into()));
    assert_eq!((owner("", Some(&bob)), owner("", None)), (by_token, String::new()));
}

#[test]
fn owner_is_kept_when_sign_in_has_no_cluster_id() {
    let (_dir, profiles) = profiles();
    let address = "127.0.0.1:1".parse().unwrap();
    let connected = profiles.connect("default", &address, &ClusterTrust::default(), "C1", &[]).unwrap();
    profiles.record_sign_in("default", &ClusterTrust::default(), "", &connected.endpoints).unwrap();
    assert_eq!(profiles.owner("default", "ada", None), "ada in C1");
    profiles.record_sign_in("default", &ClusterTrust::default(), "", &["127.0.0.1:2".into()]).unwrap();
    assert_eq!(
        profiles.profile("default").unwrap().unwrap().cluster_id,
        None,
        "the cluster at the new address is unknown"
    );
}

#[test]
fn owner_id_survives_cluster_restore() {
    let (_dir, profiles) = profiles();
    let cluster_status = |id: &str, predecessors: &[&str]| v1::GetStatusResponse {
        cluster_id: id.into(),
        predecessor_ids: predecessors.iter().map(|&id| id.into()).collect(),
        ..Default::default()
    };
    let sign_in = |status: v1::GetStatusResponse| {
        profiles.record_sign_in("default", &ClusterTrust::default(), &status, &["127.0.0.1:1".into()]).unwrap();
        profiles.owners("default", "ada", None)
    };
    assert_eq!(sign_in(cluster_status("C1", &[])), ["ada in C1"]);
    assert_eq!(sign_in(cluster_status("C2", &["C1"])), ["ada in C2", "ada in C1"]);
    assert_eq!(profiles.owner("default", "ada", None), "ada in C1");
    let pinned = ClusterTrust { trust: Trust::Fingerprint("ab".repeat(32).parse().unwrap()), ca: None };
    let address = "127.0.0.1:1".parse().unwrap();
    profiles.connect("default", &address, &pinned, &cluster_status("C3", &["C1", "C2"]), &[]).unwrap();
    assert_eq!(profiles.owners("default", "ada", None), ["ada in C3", "ada in C2", "ada in C1"]);
    profiles.connect("default", &address, &pinned, &cluster_status("C3", &[]), &[]).unwrap();
    assert_eq!(profiles.owner("default", "ada", None), "ada in C1", "an empty list of former cluster ids is ignored");
    assert_eq!(sign_in(cluster_status("D2", &["D1"])), ["ada in D2"], "D2 was restored from an unrelated cluster");
    assert_eq!(sign_in(cluster_status("C2", &["C1"])), ["ada in C2"], "former ids are not inherited across D2");
}

#[test]
fn saved_time_zone_is_only_used_with_saved_token() {
    let (_dir, profiles) = profiles();
    let zone = |variables: &[(&str, &str)]| resolve(&profiles, &Overrides::default(), variables).unwrap().time_zone;
    profiles.remember_time_zone("default", "Asia/Tokyo").unwrap();
    assert_eq!((zone(&[]).as_str(), profiles.token("default").unwrap()), ("", None), "nobody is signed in");
    profiles.save_token("default", token("lct_1")).unwrap();
    assert_eq!(zone(&[]), "Europe/Berlin");
    profiles.remember_time_zone("default", "Asia/Tokyo").unwrap();
    assert_eq!(zone(&[]), "Asia/Tokyo");
    assert_eq!(profiles.token("default").unwrap().unwrap().token.expose(), "lct_1");
    assert_eq!(zone(&[("LECTERN_TOKEN", "lct_env")]), "");
}

#[test]
fn saved_profiles_are_listed_when_profile_is_unknown() {
    let (_dir, profiles) = profiles();
    profiles.connect("home", &"127.0.0.1:1".parse().unwrap(), &ClusterTrust::default(), "C1", &[]).unwrap();
    let overrides = Overrides { profile: Some("hom".into()), ..Overrides::default() };
    let error = resolve(&profiles, &overrides, &[]).unwrap_err();
    assert!(error.to_string().contains("home"), "{error}");
    assert_eq!(error.exit_code(), 2);
}

#[test]
fn connecting_to_different_cluster_deletes_token() {
    let (_dir, profiles) = profiles();
    let address = "127.0.0.1:1".parse().unwrap();
    profiles.connect("default", &address, &ClusterTrust::default(), "C1", &[]).unwrap();
    profiles.save_token("default", token("lct_1")).unwrap();
    profiles.connect("default", &address, &ClusterTrust::default(), "C1", &[]).unwrap();
    assert!(profiles.token("default").unwrap().is_some());
    profiles.connect("default", &address, &ClusterTrust::default(), "C2", &[]).unwrap();
    assert!(profiles.token("default").unwrap().is_none());
    profiles.save_token("default", token("lct_2")).unwrap();
    let pinned = ClusterTrust { trust: Trust::Fingerprint("ab".repeat(32).parse().unwrap()), ca: None };
    profiles.connect("default", &address, &pinned, "C2", &[]).unwrap();
    assert!(profiles.token("default").unwrap().is_none(), "a different CA clears the token");
}

/// Without TLS, only loopback addresses are saved.
#[test]
fn remember_nodes_skips_duplicate_and_remote_addresses() {
    let (_dir, profiles) = profiles();
    for _ in 0..2 {
        let nodes = ["127.0.0.1:1".to_owned(), "10.0.0.1:1".into(), "127.0.0.1:2".into()];
        profiles.remember_nodes("default", &nodes).unwrap();
    }
    assert_eq!(profiles.profile("default").unwrap().unwrap().endpoints, ["127.0.0.1:1", "127.0.0.1:2"]);
}

#[test]
fn endpoints_are_updated_unless_profile_has_changed() {
    let (_dir, profiles) = profiles();
    let addresses = |ports: &[u16]| ports.iter().map(|port| format!("127.0.0.1:{port}")).collect::<Vec<_>>();
    let saved = || profiles.profile("default").unwrap().unwrap().endpoints;
    let address = "127.0.0.1:1".parse().unwrap();
    profiles.connect("default", &address, &ClusterTrust::default(), "C1", &addresses(&[1, 2, 3])).unwrap();
    profiles.update_endpoints("default", &saved(), &addresses(&[2, 3, 4])).unwrap();
    assert_eq!(saved(), addresses(&[2, 3, 4, 1]));
    profiles.update_endpoints("default", &saved(), &[]).unwrap();
    profiles.update_endpoints("default", &addresses(&[7]), &addresses(&[7, 8])).unwrap();
    assert_eq!(saved(), addresses(&[2, 3, 4, 1]), "empty and stale updates are ignored");
    profiles.update_endpoints("another", &[], &addresses(&[7])).unwrap();
    assert_eq!(profiles.profile("another").unwrap(), None);
}

#[test]
fn profile_is_updated_after_sign_in_at_new_address() {
    let (_dir, profiles) = profiles();
    let sign_in = |cluster: &str, endpoints: &[&str]| {
        let endpoints: Vec<String> = endpoints.iter().map(|&endpoint| endpoint.into()).collect();
        profiles.record_sign_in("default", &ClusterTrust::default(), cluster, &endpoints).unwrap();
        let saved = profiles.profile("default").unwrap().unwrap();
        format!("{}: {}", saved.cluster_id.unwrap(), saved.endpoints.join(" "))
    };
    assert_eq!(sign_in("C1", &["localhost:1"]), "C1: localhost:1");
    assert_eq!(sign_in("C1", &["localhost:1", "127.0.0.1:2"]), "C1: localhost:1 127.0.0.1:2");
    assert_eq!(sign_in("C1", &["localhost:1"]), "C1: localhost:1 127.0.0.1:2");
    assert_eq!(sign_in("C1", &["127.0.0.1:3"]), "C1: 127.0.0.1:3");
    assert_eq!(sign_in("C2", &["127.0.0.1:3"]), "C2: 127.0.0.1:3", "another cluster at the same address");
}

#[test]
fn saved_trust_is_kept_when_addresses_are_overridden() {
    let (_dir, profiles) = profiles();
    let digits = "ab".repeat(32);
    let address: ClusterAddress = format!("lectern://10.0.0.1:1#sha256:{digits}").parse().unwrap();
    let cluster_trust = resolve(&profiles, &Overrides::default(), &[]).unwrap().trust_for(&address);
    profiles.connect("default", &address, &cluster_trust, "C1", &["10.0.0.2:1".into()]).unwrap();
    let identity = resolve(&profiles, &Overrides::default(), &[]).unwrap();
    assert_eq!(identity.cluster_trust, cluster_trust);
    assert_eq!(identity.endpoints, ["10.0.0.1:1", "10.0.0.2:1"]);
    profiles.remember_nodes("default", &["10.0.0.3:1".into()]).unwrap();
    assert_eq!(profiles.profile("default").unwrap().unwrap().endpoints.len(), 3);
    let elsewhere = resolve(&profiles, &Overrides::default(), &[("LECTERN_ENDPOINTS", "127.0.0.1:1")]).unwrap();
    assert_eq!(elsewhere.cluster_trust, cluster_trust, "the saved trust applies to overridden endpoints");
    let other = format!("10.0.0.9:1#sha256:{}", "cd".repeat(32));
    let named = resolve(&profiles, &Overrides::default(), &[("LECTERN_ENDPOINTS", &other)]).unwrap();
    assert_ne!(named.cluster_trust, cluster_trust);
    profiles.save_token("default", token("lct_1")).unwrap();
    let issuer = |variables: &[(&str, &str)]| resolve(&profiles, &Overrides::default(), variables).unwrap().issuer;
    assert_eq!(issuer(&[]), Issuer::Current);
    assert_eq!(issuer(&[("LECTERN_ENDPOINTS", &other)]), Issuer::OtherCa, "another authority is not sent the token");
}

/// Unlike a saved token, a token from the environment is sent to whichever cluster is called.
#[test]
fn saved_token_is_bound_to_its_issuer() {
    let (_dir, profiles) = profiles();
    let issuer = |variables: &[(&str, &str)]| resolve(&profiles, &Overrides::default(), variables).unwrap().issuer;
    profiles.save_token("default", token("lct_1")).unwrap();
    assert_eq!(issuer(&[]), Issuer::Current, "an old profile does not say which cluster it is for");
    profiles.record_sign_in("default", &ClusterTrust::default(), "C1", &["127.0.0.1:1".into()]).unwrap();
    let elsewhere = ("LECTERN_ENDPOINTS", "127.0.0.1:2");
    assert_eq!(issuer(&[elsewhere]), Issuer::Cluster("C1".into()));
    assert_eq!(issuer(&[elsewhere, ("LECTERN_TOKEN", "lct_2")]), Issuer::Current);
}

#[test]
fn connect_accepts_new_profile_name() {
    let (_dir, profiles) = profiles();
    let overrides = Overrides { profile: Some("new".into()), ..Overrides::default() };
    let error = resolve(&profiles, &overrides, &[]).unwrap_err();
    assert!(error.to_string().contains("--profile new connect"), "{error}");
    let connecting = Overrides { saves_profile: true, ..overrides.clone() };
    assert_eq!(resolve(&profiles, &connecting, &[]).unwrap().profile, "new");
    profiles.connect("new", &"127.0.0.1:1".parse().unwrap(), &ClusterTrust::default(), "C1", &[]).unwrap();
    assert_eq!(resolve(&profiles, &overrides, &[]).unwrap().endpoints, ["127.0.0.1:1"]);
}

#[test]
fn receipt_keys_are_kept_until_profile_switches_cluster() {
    let (_dir, profiles) = profiles();
    let keys = [1, 2, 3].map(|seed| lectern_rpc::receipt::SigningKey::from_seed(&[seed; 32]).public());
    profiles.pin_receipt_keys("default", &keys[..1]).unwrap();
    let address: ClusterAddress = "127.0.0.1:1".parse().unwrap();
    let connect = |id: &str| profiles.connect("default", &address, &ClusterTrust::default(), id, &[]).unwrap();
    connect("C1");
    profiles.pin_receipt_keys("default", &keys[1..2]).unwrap();
    profiles.pin_receipt_keys("default", &keys[1..2]).unwrap();
    connect("C1");
    assert_eq!(profiles.receipt_keys("default").unwrap(), keys[1..2], "keys pinned without a cluster id are dropped");
    profiles.pin_receipt_keys("default", &keys[2..]).unwrap();
    assert_eq!(profiles.receipt_keys("default").unwrap(), keys[1..]);
    profiles.record_sign_in("default", &ClusterTrust::default(), "C1", &["127.0.0.1:2".into()]).unwrap();
    assert_eq!(profiles.receipt_keys("default").unwrap(), keys[1..], "signing in through another node keeps the keys");
    connect("C2");
    assert_eq!(profiles.receipt_keys("default").unwrap(), []);
}

#[test]
fn trust_settings_are_saved_after_sign_in() {
    let (_dir, profiles) = profiles();
    let pinned = format!("127.0.0.1:1#sha256:{}", "ab".repeat(32));
    let identity = resolve(&profiles, &Overrides::default(), &[("LECTERN_ENDPOINTS", &pinned)]).unwrap();
    profiles.record_sign_in("default", &identity.cluster_trust, "C1", &["127.0.0.1:1".into()]).unwrap();
    assert_eq!(resolve(&profiles, &Overrides::default(), &[]).unwrap().cluster_trust, identity.cluster_trust);
}

#[test]
fn ca_file_is_saved_by_absolute_path() {
    let (dir, profiles) = profiles();
    let certs = dir.path().join("certs");
    lectern_tls::certs::Authority::create(&certs, "C1", lectern_tls::certs::ValidityPeriod::days(1)).unwrap();
    let overrides = Overrides { ca: Some(certs.join("ca.pem")), ..Overrides::default() };
    let identity = resolve(&profiles, &overrides, &[]).unwrap();
    let address = "10.0.0.1:1".parse().unwrap();
    profiles.connect("default", &address, &identity.trust_for(&address), "C1", &[]).unwrap();
    assert_eq!(resolve(&profiles, &Overrides::default(), &[]).unwrap().cluster_trust, identity.explicit_trust);
    std::fs::remove_file(certs.join("ca.pem")).unwrap();
    let error = resolve(&profiles, &Overrides::default(), &[]).unwrap_err();
    assert!(error.to_string().contains("ca.pem"), "{error}");
}

#[test]
fn parse_error_does_not_leak_token() {
    let (_dir, profiles) = profiles();
    private_file::replace(&profiles.dirs.tokens(), "tokens = lct_secret").unwrap();
    let error = profiles.token("default").unwrap_err();
    assert!(error.to_string().contains("tokens.toml") && !error.to_string().contains("lct_secret"), "{error}");
    assert_eq!((error.exit_code(), error.reason()), (1, "LOCAL_FILE"));
}

//! Refusals about ssh keys and gates.

refusals! {
    not_over_ssh() WrongRole: "this can't be done over ssh", "install Lectern on your own machine";
    key_adds_no_key() WrongRole: "you signed in with a key, which can't add another one",
        "connect as `learn`, sign in, and press K";
    private_ssh_key() InvalidArgument: "this is a private key", "use the file that ends in .pub";
    weak_ssh_key() InvalidArgument: "this RSA key has fewer than 2048 bits",
        "create another key with `ssh-keygen -t ed25519`";
    bad_ssh_key() InvalidArgument: "this is not one Ed25519, ECDSA or RSA public key",
        "use the whole line in ~/.ssh/id_ed25519.pub";
    ssh_key_of_another(fingerprint) DuplicateName: "another account has the key {fingerprint}",
        "if it is yours, ask an administrator to remove it there";
    too_many_ssh_keys(most) TooMany: "you have {most} keys, which is the limit", "remove one that you no longer use";
    no_ssh_key() NotFound: "you have no such key", "list your keys for their fingerprints";
    ssh_key_unknown() BadCredentials: "no active account has this key", "connect as `learn`, sign in, and press K";
    ssh_key_lapsed() BadCredentials: "your last sign-in at your institution has expired",
        "connect as `learn` and sign in once; then your key works again";
    gate_name_taken(name) DuplicateName: "there is a gate `{name}` already", "remove it first, or choose another name";
    too_many_gates(most) TooMany: "there are {most} gates, which is the limit", "remove one that is no longer used";
    no_gate(name) NotFound: "there is no gate `{name}`", "list the gates for their names";
    gate_unknown() WrongRole: "the server does not know this ssh gate, or its secret is wrong",
        "its operator needs a new secret from an administrator";
    gate_pass_expired() WrongRole: "this ssh connection is too old to sign in", "connect again";
}

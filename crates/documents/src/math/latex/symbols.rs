//! Tables that map LaTeX commands to Unicode characters. Each table is a string of alternating names and values,
//! separated by spaces, such as `"le ≤ ge ≥"`.

/// Relations, which get a space on each side.
pub const RELATIONS: &str = "le ≤ leq ≤ leqslant ≤ ge ≥ geq ≥ geqslant ≥ ne ≠ neq ≠ lt < gt > ll ≪ gg ≫ approx ≈ \
    equiv ≡ sim ∼ simeq ≃ cong ≅ propto ∝ doteq ≐ triangleq ≜ coloneqq ≔ asymp ≍ lesssim ≲ gtrsim ≳ nleq ≰ ngeq ≱ \
    prec ≺ succ ≻ preceq ⪯ succeq ⪰ in ∈ notin ∉ ni ∋ subset ⊂ supset ⊃ subseteq ⊆ supseteq ⊇ subsetneq ⊊ \
    supsetneq ⊋ nsubseteq ⊈ sqsubseteq ⊑ sqsupseteq ⊒ mid ∣ nmid ∤ parallel ∥ perp ⊥ models ⊨ vDash ⊨ vdash ⊢ \
    dashv ⊣ to → rightarrow → gets ← leftarrow ← leftrightarrow ↔ Rightarrow ⇒ Leftarrow ⇐ Leftrightarrow ⇔ \
    implies ⇒ impliedby ⇐ iff ⇔ mapsto ↦ longmapsto ↦ longrightarrow → longleftarrow ← longleftrightarrow ↔ \
    Longrightarrow ⇒ Longleftarrow ⇐ Longleftrightarrow ⇔ hookrightarrow ↪ twoheadrightarrow ↠ \
    rightleftharpoons ⇌ uparrow ↑ downarrow ↓ leadsto ⇝ bmod mod mod mod";

/// Binary operators. They get a space on each side, unless they are used as a unary sign.
pub const OPERATORS: &str = "pm ± mp ∓ times × div ÷ cdot ⋅ ast ∗ star ⋆ circ ∘ bullet ∙ oplus ⊕ ominus ⊖ otimes ⊗ \
    odot ⊙ cup ∪ cap ∩ sqcup ⊔ sqcap ⊓ uplus ⊎ setminus ∖ land ∧ wedge ∧ lor ∨ vee ∨ bowtie ⋈ diamond ⋄";

/// Operators that can have a lower and an upper limit, such as sums and integrals.
pub const LARGE_OPERATORS: &str = "sum ∑ prod ∏ coprod ∐ int ∫ iint ∬ iiint ∭ oint ∮ bigcup ⋃ bigcap ⋂ bigvee ⋁ \
    bigwedge ⋀ bigoplus ⨁ bigotimes ⨂";

/// Letters, brackets and other symbols.
pub const ORDINARY: &str = "alpha α beta β gamma γ delta δ epsilon ϵ varepsilon ε zeta ζ eta η theta θ vartheta ϑ \
    iota ι kappa κ lambda λ mu μ nu ν xi ξ pi π varpi ϖ rho ρ varrho ϱ sigma σ varsigma ς tau τ upsilon υ phi ϕ \
    varphi φ chi χ psi ψ omega ω Gamma Γ Delta Δ Theta Θ Lambda Λ Xi Ξ Pi Π Sigma Σ Upsilon Υ Phi Φ Psi Ψ Omega Ω \
    infty ∞ partial ∂ nabla ∇ forall ∀ exists ∃ nexists ∄ neg ¬ lnot ¬ emptyset ∅ varnothing ∅ aleph ℵ hbar ℏ ell ℓ \
    Re ℜ Im ℑ top ⊤ intercal ⊤ bot ⊥ angle ∠ triangle △ square □ Box □ blacksquare ∎ prime ′ dagger † degree ° \
    therefore ∴ because ∵ dots … ldots … dotsc … dotsb ⋯ cdots ⋯ vdots ⋮ ddots ⋱ colon : langle ⟨ rangle ⟩ lfloor ⌊ \
    rfloor ⌋ lceil ⌈ rceil ⌉ lbrace { rbrace } lbrack [ rbrack ] vert | lvert | rvert | Vert ‖ lVert ‖ rVert ‖ \
    backslash \\ checkmark ✓ | ‖ { { } } $ $ % % & & # # _ _ * ∗";

/// Accents, as combining characters.
pub const ACCENTS: &str = "hat \u{302} widehat \u{302} tilde \u{303} widetilde \u{303} bar \u{304} overline \u{305} \
    dot \u{307} ddot \u{308} check \u{30c} vec \u{20d7} overrightarrow \u{20d7}";

/// Relations and their negations, for `\not`.
pub const NEGATIONS: &str = "= ≠ < ≮ > ≯ ≤ ≰ ≥ ≱ ∈ ∉ ≡ ≢ ∼ ≁ ≈ ≉ ⊂ ⊄ ⊃ ⊅ ⊆ ⊈ ⊇ ⊉ ∣ ∤ | ∤ ⇒ ⇏ → ↛ ⊨ ⊭ ⊢ ⊬ ∃ ∄";

/// Returns the value of `name` in `table`.
pub fn lookup(table: &'static str, name: &str) -> Option<&'static str> {
    let mut words = table.split(' ');
    std::iter::from_fn(|| Some((words.next()?, words.next()?))).find(|(key, _)| *key == name).map(|(_, value)| value)
}

/// Returns `letter` in the style of a LaTeX font command. For example, `mathbb` turns `R` into `ℝ`.
pub fn styled(command: &str, letter: char) -> Option<char> {
    // Each alphabet is a range of code points, but letters that Unicode had already encoded, such as ℝ, are missing
    // from the range. `older` lists those letters.
    let (older, capitals, lowercase, digits) = match command {
        "mathbb" => ("C ℂ H ℍ N ℕ P ℙ Q ℚ R ℝ Z ℤ", 0x1d538, 0x1d552, Some(0x1d7d8)),
        "mathcal" | "mathscr" => ("B ℬ E ℰ F ℱ H ℋ I ℐ L ℒ M ℳ R ℛ e ℯ g ℊ o ℴ", 0x1d49c, 0x1d4b6, None),
        "mathfrak" => ("C ℭ H ℌ I ℑ R ℜ Z ℨ", 0x1d504, 0x1d51e, None),
        _ => ("", 0x1d400, 0x1d41a, None),
    };
    let shifted = |first: char, start: u32| char::from_u32(start + u32::from(letter) - u32::from(first));
    match (letter, lookup(older, &letter.to_string()), digits) {
        (_, Some(found), _) => found.chars().next(),
        ('A'..='Z', ..) => shifted('A', capitals),
        ('a'..='z', ..) => shifted('a', lowercase),
        ('0'..='9', _, Some(digits)) => shifted('0', digits),
        ('α'..='ω', ..) if older.is_empty() => shifted('α', 0x1d6c2),
        _ => Some(letter),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_has_a_symbol() {
        for table in [RELATIONS, OPERATORS, LARGE_OPERATORS, ORDINARY, ACCENTS, NEGATIONS] {
            let words: Vec<&str> = table.split(' ').collect();
            assert!(words.chunks(2).all(|pair| pair.len() == 2 && (pair[1].chars().count() == 1 || pair[1] == "mod")));
        }
    }
}

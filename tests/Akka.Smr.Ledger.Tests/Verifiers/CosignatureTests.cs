using Akka.Configuration;
using Akka.Smr.Ledger.Verification;
using Xunit;

namespace Akka.Smr.Ledger.Tests.Verifiers;

/// <summary>Tests the witnesses in a policy, and the verification of their cosignatures.</summary>
public sealed class CosignatureTests
{
    private static readonly LedgerPolicy Plain = PolicyOf("n1 n2");

    private readonly ModelWitness _x = new("x", []);
    private readonly ModelWitness _y = new("y", []);
    private readonly MemoryLedger _ledger = MemoryLedger.Of(5);

    [Fact]
    public void Checkpoint_needs_valid_cosignatures_of_enough_different_witnesses()
    {
        var (verifier, signed) = (new LedgerVerifier(Plain.With(_x, _y, new ModelWitness("z", []))), _ledger.Checkpoint(5));
        var once = signed.With([_x.Cosign($"{signed}")]);
        string[] useless = ["", _x.Cosign($"{signed}"), _y.Cosign($"{_ledger.Checkpoint(4)}"), $"{_y.Cosign("")[..12]}\n"];
        Assert.All(useless, line => Fails(LedgerFailure.Untrusted, () => verifier.Advance(once.With([line]), []), "of 1 witnesses"));
        verifier.Advance(once.With([_y.Cosign($"{signed}")]), []);
        Fails(LedgerFailure.Untrusted, () => verifier.Verify(Bytes("entry 0"), _ledger.Proof(0, 5)), "of 0 witnesses");
    }

    [Fact]
    public void Version_before_the_witnesses_vouches_for_old_proofs_but_not_for_the_present()
    {
        var verifier = new LedgerVerifier(Plain.FollowedBy(PolicyOf("n1 n2", version: 2).With(_x), after: 4));
        verifier.Verify(Bytes("entry 0"), _ledger.Proof(0, 4));
        Fails(LedgerFailure.Untrusted, () => verifier.Verify(Bytes("entry 0"), _ledger.Proof(0, 5)));
        Fails(LedgerFailure.Untrusted, () => verifier.Advance(_ledger.Checkpoint(3), []), "retired");
    }

    [Fact]
    public void Witness_may_have_a_post_quantum_key_and_only_members_need_its_URL()
    {
        var key = SigningKey.Generate("pq", postQuantum: true);
        var verifier = new LedgerVerifier(LedgerPolicy.Parse($"{Plain}witness {key.PublicKey.PostQuantum}"));
        Fails(LedgerFailure.Untrusted, () => verifier.Advance(_ledger.Checkpoint(5).With([key.SignatureLines(_ledger.Checkpoint(4))]), []));
        verifier.Advance(_ledger.Checkpoint(5, Key("n1"), Key("n2"), key), []);
        Throws<ConfigurationException>(new LedgerSettings(verifier.Policy, []).Validate, "URL of the witness pq");
    }

    [Fact]
    public void Both_published_forms_of_a_witness_key_give_the_same_policy()
    {
        const string Line = "witness transparency.dev/DEV:witness-little-garden";
        Assert.Equal(
            $"{Plain}witnesses 1\n{Line}+d8042a87+BCtusOxINQNUTN5Oj8HObRkh2yHf/MwYaGX4CPdiVEPM\n",
            $"{LedgerPolicy.Parse($"{Plain}{Line}+4b7fca75+AStusOxINQNUTN5Oj8HObRkh2yHf/MwYaGX4CPdiVEPM")}");
    }

    [Fact]
    public void Mistaken_witness_lines_are_refused()
    {
        Refuses("witnesses 1", "no witness line");
        Refuses($"{_x.PolicyLine}witnesses 2", "from 1 to 1");
        Refuses($"{_x.PolicyLine}{_x.PolicyLine}", "same name or key");
        Refuses(new ModelWitness("n1", []).PolicyLine, "same name or key");
        Refuses("witness x+00000000+AgAA", "type 1 or 4");
        Refuses(_x.PolicyLine.Replace(" x+", " renamed+", StringComparison.Ordinal), "its id");
        Refuses(_x.PolicyLine.Replace("http://", "http://user:secret@", StringComparison.Ordinal), "without a user");

        static void Refuses(string lines, string words) => Fails(LedgerFailure.Malformed, () => LedgerPolicy.Parse(Plain + lines), words);
    }
}

using Akka.Smr.Ledger.Verification;
using Xunit;
using static Akka.Smr.Ledger.Tests.Support.LedgerWorld;

namespace Akka.Smr.Ledger.Tests.Groups;

/// <summary>Tests changes of the policy.</summary>
[Trait("Category", "Slow")]
public sealed class RotationTests
{
    [Fact]
    public void Verifier_follows_a_rotation_to_post_quantum_keys_and_old_proofs_still_verify() => Run(static ledger =>
    {
        var (verifier, old, stale) =
            (new LedgerVerifier(ledger.Policy), ledger.Append("old"), ledger.Await(ledger.Client.Endorse(new WhoAmI())));
        var keys = Array.ConvertAll(Members, static name => SigningKey.Generate(name, postQuantum: true));
        ledger.Policy = LedgerPolicy.Create(Origin, 2, keys.Select(static key => key.PublicKey), version: 2);
        foreach (var key in keys)
        {
            ledger.Keys[key.Name] = [Key(key.Name), key];
            ledger.Restart(key.Name);
            Assert.Equal(key.Name == "n1" ? 1 : 2, ledger.Await(ledger.Client.Status()).Policy!.Version);
            if (key.Name == "n2")
                ledger.Await(new LedgerVerifier(ledger.Policy).Audit(ledger.Client));
            Assert.True(ledger.Submit(new Add("a", 1)).IsApplied);
        }

        var next = ledger.Append("new");
        Fails(LedgerFailure.Untrusted, () => verifier.Verify(Bytes("new"), next));
        Assert.Equivalent(new { Origins = 1, PolicyChanges = 1, AppliedTransactions = 3 }, ledger.Await(verifier.Audit(ledger.Client)));
        verifier.Verify(Bytes("old"), old);
        verifier.Verify(Bytes("new"), next);
        Throws<SmrCommandFailedException>(() => ledger.Submit(stale), "another origin or policy");
    });

    [Fact]
    public void Policy_with_keys_that_no_member_has_or_with_the_wrong_version_is_not_adopted() => Run(static ledger =>
    {
        ledger.Policy = PolicyOf("n1 x y", version: 2);
        ledger.Restart(Members);
        Assert.Contains("waits for approval", ledger.WarningOf("n1"));
        ledger.Policy = PolicyOf("n1 n2 n3", quorum: 1);
        ledger.Restart("n2");
        ledger.Policy = PolicyOf("n1 n2 n3", version: 3);
        ledger.Restart("n3");

        Assert.Contains("its policy differs", ledger.WarningOf("n2"));
        Assert.Contains("one at a time", ledger.WarningOf("n3"));
        new LedgerVerifier(PolicyOf("n1 n3")).Verify(Bytes("a"), ledger.Append("a"));
        Assert.Equal(1, ledger.Await(ledger.Client.Status()).Policy!.Version);
    });

    [Fact]
    public void File_of_one_member_does_not_replace_the_policy_in_a_restore() => Run(static ledger =>
    {
        var (agreed, stray) = (ledger.Policy, PolicyOf("n1 n2 n3", quorum: 1, version: 3));
        (ledger.Policy, ledger.OnStart) = (stray, _ => ledger.Policy = agreed);
        ledger.Keys["n3"] = [];
        ledger.Restore(ledger.Backup());

        ledger.Append("new");
        Assert.Equal(["new"], ledger.Entries());
        Assert.Contains("has version 3", ledger.WarningOf("n1"));
    });

    [Fact]
    public void Member_refuses_a_later_policy_that_its_own_has_not_approved() => Run(
        static ledger =>
        {
            ledger.Policy = PolicyOf("n1 n2 n3");
            ledger.Restart("n2");
            Assert.Contains("its policy differs", ledger.WarningOf("n2"));
        },
        static ledger => ledger.Policy = PolicyOf("n1 n2 n3", quorum: 1, version: 3));

    [Fact]
    public void Backup_whose_keys_are_gone_is_restored_under_a_policy_that_verifiers_must_be_given() => Run(static ledger =>
    {
        var (old, kept, backup) = (ledger.Policy, ledger.Append("kept"), ledger.Backup());
        ledger.Policy = PolicyOf("n1b n2b n3b", version: 2);
        Array.ForEach(Members, name => ledger.Keys[name] = [Key($"{name}b")]);
        ledger.Restore(backup);

        ledger.Append("new");
        Fails(LedgerFailure.Untrusted, () => ledger.Await(new LedgerVerifier(old).Advance(ledger.Client)));
        Assert.Equal(1, ledger.Await(new LedgerVerifier(ledger.Policy, kept.Checkpoint).Audit(ledger.Client)).PolicyChanges);
    });
}

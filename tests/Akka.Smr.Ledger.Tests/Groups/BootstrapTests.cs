using Akka.Smr.Ledger.Verification;
using Akka.Smr.TestKit.Scenarios.Sites.Leases;
using Xunit;
using static Akka.Smr.Ledger.Tests.Support.LedgerWorld;

namespace Akka.Smr.Ledger.Tests.Groups;

/// <summary>Starts ledgers whose members differ in their policies or their kinds.</summary>
public sealed class BootstrapTests
{
    [Theory]
    [InlineData(1, 2, 2)]
    [InlineData(2, 1, 2)]
    [InlineData(2, 2, 1)]
    public void Ledger_starts_with_the_policy_of_the_majority(params int[] quorums) =>
        Bootstrap(quorums, "", static (ledger, last) => Assert.Equal(2, ledger.Await(last.Status()).Policy!.Quorum));

    [Fact]
    public void Ledger_without_a_majority_for_one_policy_waits_and_warns() => Bootstrap([1, 2, 3], "", static (ledger, last) =>
    {
        Throws<SmrRejectedException>(() => ledger.Await(last.Append(Bytes("a"))), "same policy");
        Assert.Contains("different policies", ledger.Await(ledger.Group("n1").Status()).PackageWarning);
        ledger.Kill("n3");
        ledger.Await(Start(ledger, "n3", quorum: 2).Append(Bytes("a")));
        Assert.Null(ledger.Await(ledger.Group("n2").Status()).PackageWarning);
    });

    [Fact]
    public void Witness_serves_an_audit_and_warns_that_its_key_never_signs() => Bootstrap([2, 2, 2], " witness", static (ledger, last) =>
    {
        ledger.Await(last.Append(Bytes("a")));

        Assert.Equal(2, ledger.Await(new LedgerVerifier(ledger.Policy).Audit(last)).Checkpoint.Size);
        Assert.Contains("is a witness", ledger.Await(ledger.Group("n3").Status()).PackageWarning);
    });

    private static void Bootstrap(int[] quorums, string lastKind, Action<LedgerWorld, LedgerClient> check) => SimulatedWorld.Run(1, world =>
    {
        using var ledger = new LedgerWorld(world);
        ledger.AddNodes(Members, SimulatedSites.List(Members).Replace("n3:2552", $"n3:2552{lastKind}", StringComparison.Ordinal));
        var clients = Members.Zip(quorums, (name, quorum) => Start(ledger, name, quorum)).ToList();
        ledger.RunFor(6);
        check(ledger, clients[^1]);
    });

    private static LedgerClient Start(LedgerWorld ledger, string node, int quorum) =>
        ReplicatedLedgers.Get(ledger.World[node].Start()).Start(Name, new LedgerSettings(PolicyOf("n1 n2 n3", quorum), [Key(node)]));
}

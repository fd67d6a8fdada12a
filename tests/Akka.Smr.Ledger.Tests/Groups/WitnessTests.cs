using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.TestKit.Scenarios.Sites.Leases;
using Xunit;
using static Akka.Smr.Ledger.Tests.Support.LedgerWorld;

namespace Akka.Smr.Ledger.Tests.Groups;

/// <summary>Tests ledgers whose checkpoints outside witnesses must cosign.</summary>
[Trait("Category", "Slow")]
public sealed class WitnessTests
{
    [Fact]
    public void Origin_survives_a_full_restart_and_new_addresses() => RunWitnessed(static ledger =>
    {
        var (first, moved) = (ledger.Append("a").Checkpoint, Array.ConvertAll(Members, static name => name.Replace('n', 'c')));
        ledger.Restart(Members);
        Assert.Equal(first.Origin, ledger.Append("b").Checkpoint.Origin);

        ledger.Kill([.. Members, "p"]);
        ledger.AddNodes(moved, SimulatedSites.List(moved).Replace("\"c", "\"n", StringComparison.Ordinal));
        foreach (var (i, image) in ledger.CopyVolumes().Index())
        {
            image.WriteTo(ledger.World[moved[i]].Disk);
            ledger.Keys[moved[i]] = [Key(Members[i])];
        }

        ledger.Restart(moved);
        ledger.RunFor(30);
        Assert.Equal(first.Origin, ledger.Append("c", "c1").Checkpoint.Origin);
        Assert.Equal(["a", "b", "c"], ledger.Entries(node: "c2"));
    });

    [Fact]
    public void Origin_survives_switch_overs_and_changes_at_a_promotion() => SimulatedWorld.Run(1, static world =>
    {
        using var ledger = new LedgerWorld(world);
        ledger.Policy = PolicyOf("e1 e2 e3 w1 w2 w3").With(ledger.Witnesses[0]);
        var sites = new SimulatedSites(world, Name, ledger.Start);
        var origin = ledger.Append("first", "e1").Checkpoint.Origin;
        foreach (var node in "w1 e1".Split(' '))
        {
            sites.RunFor(3);
            sites.Await(sites.Site(node).SwitchOver());
            Assert.Equal(origin, ledger.Append(node, node).Checkpoint.Origin);
        }

        sites.RunFor(3);
        Assert.Null(ledger.Await(ledger.Group("w2").Status()).PackageWarning);
        world.Network.Across(SimulatedSites.East, SimulatedSites.West).Partition();
        sites.Promote("w1");
        Assert.NotEqual(origin, ledger.Append("forked", "w1").Checkpoint.Origin);
        Assert.Empty(ledger.Signatures.Violations);
    });

    [Fact]
    public void Rolled_back_members_publish_nothing_and_report_it_until_a_restore() => RunWitnessed(static ledger =>
    {
        var (kept, images, lost) = (ledger.Append("kept").Checkpoint, ledger.CopyVolumes(), ledger.Append("lost").Checkpoint);
        ledger.Kill([.. Members, "p"]);
        Assert.All(images, (image, i) => image.WriteTo(ledger.World[Members[i]].Disk));
        ledger.Restart([.. Members, "p"]);
        ledger.RunFor(5);

        // The tree is first smaller than the witnesses', then as large, and then larger.
        for (var size = kept.Size; size <= lost.Size; size++)
        {
            Assert.All(Members, name => Assert.Contains("rolled back", ledger.WarningOf(name)));
            ledger.RunFor(30);
            Throws<LedgerProofException>(() => ledger.Append("other"), "lacks the cosignatures of x, y, z");
            Assert.Equal(size + 1, ledger.Await(ledger.Client.Calls.Head(null, default)).Head.Round.Size);
            Assert.Equal(["kept"], ledger.Entries());
        }

        // The keys have signed a second history, which only the witnesses have kept from being published.
        Assert.NotEmpty(ledger.Signatures.Violations);
        ledger.Signatures.Violations.Clear();
        ledger.Restore(ledger.Backup());
        Assert.NotEqual(kept.Origin, ledger.Append("new").Checkpoint.Origin);
        Fails(LedgerFailure.Loss, () => ledger.Await(new LedgerVerifier(ledger.Policy, lost).Advance(ledger.Client)));
        Assert.Null(ledger.WarningOf("n1"));
    });

    [Fact]
    public void Outage_is_reported_while_idle_and_stops_checkpoints_only_below_the_quorum() => RunWitnessed(static ledger =>
    {
        var (x, y, z) = (ledger.Witnesses[0], ledger.Witnesses[1], ledger.Witnesses[2]);
        ledger.Append("a");
        ledger.RunFor(2);
        var (requests, _) = (z.Requests, ledger.Append("b"));
        Assert.Equal(requests + 1, z.Requests);

        x.Alter = static _ => null;
        ledger.RunFor(75);
        Assert.Contains("x at http://127.0.0.1/x does not answer", ledger.WarningOf("n1"));
        ledger.Append("c");
        y.IsDown = true;
        var unproven = Throws<LedgerProofException>(() => ledger.Append("d"), "cosignatures of x, y");
        var round = ledger.Await(ledger.Client.Calls.Head(null, default)).Head.Round;
        var forged = new SignCheckpoint { Round = round.Number, Cosignature = new SignatureLines { Key = "y", Lines = y.Cosign("other") } };
        Throws<SmrCommandFailedException>(() => ledger.Await(ledger.Client.Calls.Execute(forged, default)), "cosignature is not");

        (x.Alter, y.IsDown) = (z.Alter, false);
        var (entry, proof) = ledger.Await(ledger.Client.Prove(unproven.Index));
        new LedgerVerifier(ledger.Policy).Verify(entry, proof);
        ledger.RunFor(16);
        Assert.All(Members, name => Assert.Null(ledger.WarningOf(name)));
        Assert.Equal(proof.Checkpoint.Size, x.SizeOf(proof.Checkpoint.Origin));
    });

    [Fact]
    public void Wrong_responses_are_reported_and_publish_nothing() => Run(
        static ledger =>
        {
            var witness = ledger.Witnesses[0];
            ledger.RunFor(2);
            Assert.Contains($"Register the origin {ledger.Await(ledger.Client.Status()).Origin} there", ledger.WarningOf("n1"));
            witness.KnowsOrigin = static _ => true;
            Expect(200, witness.Cosign("another checkpoint"), "no valid cosignature");
            Expect(200, "<html>", "malformed");
            Expect(502, "", "HTTP 502");
            Expect(502, new string('x', 70_000), "malformed");
            witness.Alter = response => (response.Status, response.Body + (response.Status == 200 ? "— unknown AAAAAAAA\n" : ""));
            Assert.DoesNotContain("unknown", $"{ledger.Append("a")}");

            void Expect(int status, string body, string warning)
            {
                witness.Alter = _ => (status, body);
                ledger.RunFor(7);
                Assert.Contains(warning, ledger.WarningOf("n1"));
                Assert.Null(ledger.Await(ledger.Client.Status()).Checkpoint);
            }
        },
        static ledger => (ledger.Policy, ledger.Witnesses[0].KnowsOrigin) = (ledger.Policy.With(ledger.Witnesses[0]), static _ => false));

    [Fact]
    public void Witness_is_added_once_it_cosigns_and_can_be_moved_and_replaced() => Run(
        static ledger =>
        {
            var (x, y) = (ledger.Witnesses[0], ledger.Witnesses[1]);
            var (verifier, first) = (new LedgerVerifier(ledger.Policy), ledger.Append("first"));
            x.IsDown = true;
            Deploy(x, version: 2, expected: 1);
            Assert.Contains("does not answer", ledger.WarningOf("n1"));
            x.IsDown = false;
            Deploy(x, version: 2, expected: 2);
            x.Path = "moved";
            Deploy(x, version: 2, expected: 2);
            ledger.Entries();
            Deploy(x, version: 3, expected: 3);
            Deploy(y, version: 4, expected: 4);
            Assert.Equivalent(new { Origins = 1, PolicyChanges = 3 }, ledger.Await(verifier.Audit(ledger.Client)));
            verifier.Verify(Bytes("first"), first);

            void Deploy(ModelWitness witness, int version, int expected)
            {
                ledger.Policy = PolicyOf("n1 n2 n3", version: version).With(witness);
                Array.ForEach(Members, name => ledger.Restart(name));
                ledger.Append("more");
                Assert.Equal(expected, ledger.Await(ledger.Client.Status()).Policy!.Version);
            }
        });

    [Fact]
    public void Ledger_whose_witnesses_are_gone_is_restored_under_a_later_policy() => RunWitnessed(static ledger =>
    {
        ledger.Append("kept");
        ledger.Witnesses[0].IsDown = ledger.Witnesses[1].IsDown = true;
        ledger.Policy = PolicyOf("n1 n2 n3", version: 3).With(ledger.Witnesses[2]);
        ledger.Restore(ledger.Backup());
        ledger.Append("new");
        Assert.Equal(["kept", "new"], ledger.Entries());
    });

    [Fact]
    public void Majority_that_names_the_origin_and_a_later_policy_ends_it_without_its_witnesses() => RunWitnessed(static ledger =>
    {
        var kept = ledger.Append("kept").Checkpoint;
        ledger.Witnesses[0].IsDown = ledger.Witnesses[1].IsDown = true;
        ledger.OriginToEnd = kept.Origin;
        ledger.Restart("n1");
        Assert.Contains("Raise the version", ledger.WarningOf("n1"));

        ledger.Policy = PolicyOf("n1 n2 n3", version: 2).With(ledger.Witnesses[2]);
        ledger.Restart("n1");
        Assert.Contains("proposes to end", ledger.WarningOf("n1"));
        Assert.Equal(kept.Origin, ledger.Await(ledger.Client.Status()).Origin);
        Array.ForEach(Members[1..], name => ledger.Restart(name));
        var origin = ledger.Append("new").Checkpoint.Origin;
        Assert.NotEqual(kept.Origin, origin);

        ledger.Restart(Members);
        Assert.Equal(origin, ledger.Append("later").Checkpoint.Origin);
        Assert.Equal(["kept", "new", "later"], ledger.Entries());
        Assert.All(Members, name => Assert.Null(ledger.WarningOf(name)));
    });

    [Fact]
    public void Key_that_all_members_list_first_satisfies_a_witness_that_knows_no_other() => Run(
        static ledger =>
        {
            Assert.All(Members, name =>
            {
                ledger.Kill(name);
                ledger.RunFor(5);
                Assert.True(Key("log").PublicKey.HasSigned(ledger.Append(name).Checkpoint));
                ledger.Restart(name);
            });
            ledger.Witnesses[0].Alter = static response => response.Status == 403 ? null : response;
            Assert.All(Members, name => ledger.Append(name, name));
            Assert.All(Members, name => Assert.Null(ledger.WarningOf(name)));
        },
        static ledger =>
        {
            ledger.Witnesses[0] = new ModelWitness("x", [Key("log").PublicKey]);
            ledger.Policy = PolicyOf("n1 n2 n3 log", quorum: 3).With(ledger.Witnesses[0]);
            Array.ForEach(Members, name => ledger.Keys[name] = [Key("log"), Key(name)]);
        });

    private static void RunWitnessed(Action<LedgerWorld> script) =>
        Run(script, static ledger => ledger.Policy = ledger.Policy.With(ledger.Witnesses));
}

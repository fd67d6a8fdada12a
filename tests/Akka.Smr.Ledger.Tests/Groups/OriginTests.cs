using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Signing;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.TestKit.Scenarios.Sites.Leases;
using Google.Protobuf;
using Xunit;
using static Akka.Smr.Ledger.Tests.Support.LedgerWorld;

namespace Akka.Smr.Ledger.Tests.Groups;

/// <summary>Starts second histories in every way. <see cref="SignatureWatch"/> checks each signature meanwhile.</summary>
[Trait("Category", "Slow")]
public sealed class OriginTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Each_restore_of_one_backup_and_each_bootstrap_has_its_own_origin(bool keepsOrigin) => Run(
        static ledger =>
        {
            var (kept, backup, lost) = (ledger.Append("kept"), ledger.Backup(), ledger.Append("lost"));
            for (var restores = 0; restores < 2; restores++)
            {
                ledger.Restore(backup);
                lost = AssertSuccessor(ledger, kept, lost, "p");
                Assert.Contains($"cause restore\nprevious {kept.Checkpoint.Origin} 2\n", ledger.Entries(reserved: true)[1]);
            }

            ledger.Await(ledger.Client.AppendWithoutProof(Bytes("signed by the timer")));
            ledger.RunFor(1);
            Assert.Equal("signed by the timer", ledger.Entries()[^1]);
            ledger.Restore("");
            ledger.Append("first", "n1");
            Fails(LedgerFailure.Loss, () => ledger.Await(new LedgerVerifier(ledger.Policy, kept.Checkpoint).Advance(ledger["n1"])));
        },
        ledger => ledger.KeepsOrigin = keepsOrigin);

    [Fact]
    public void Restore_to_each_index_within_a_round_starts_a_new_origin() => Run(static ledger =>
    {
        var (kept, first) = (ledger.Append("kept"), ledger.Await(ledger.Group("p").Status()).LastLogIndex);
        var (_, last) = (ledger.Append("in doubt"), ledger.Await(ledger.Group("p").Status()).LastLogIndex);
        var (lost, backup) = (ledger.Append("lost"), ledger.Backup());
        for (var index = first; index <= last; index++)
        {
            ledger.Restore(backup, index);
            lost = AssertSuccessor(ledger, kept, lost, "n1");
        }
    });

    [Fact]
    public void Recovery_from_a_lagging_member_that_kept_running_starts_a_new_origin() => Run(
        static ledger =>
        {
            var kept = ledger.Append("kept", "n3");
            ledger.World.Network.Around("n3").Partition();
            ledger.RunFor(5);
            var lost = ledger.Append("lost", "n1");
            ledger.Kill("n1", "n2");
            var plan = ledger.Await(ledger.Group("n3").InspectSurvivors());
            ledger.Await(ledger.Group("n3").Recover(plan, new RecoveryOptions { MissingMembersAreStopped = true }));
            AssertSuccessor(ledger, kept, lost, "n3");
        },
        static ledger => ledger.Policy = PolicyOf("n1 n2 n3", quorum: 1));

    [Fact]
    public void Standby_serves_proofs_and_signs_a_new_origin_while_the_old_primary_goes_on() => SimulatedWorld.Run(1, static world =>
    {
        using var ledger = new LedgerWorld(world) { Policy = PolicyOf("e1 e2 e3 w1 w2 w3") };
        var sites = new SimulatedSites(world, Name, ledger.Start);
        var first = ledger.Append("first", "e1");
        sites.RunFor(3);
        Assert.Equal(["first"], ledger.Entries(node: "w2"));
        sites.Await(sites.Site("w1").SwitchOver());
        var kept = ledger.Append("kept", "w1");
        sites.Await(new LedgerVerifier(ledger.Policy, first.Checkpoint).Advance(ledger["w1"]));
        sites.RunFor(3);

        world.Network.Across(SimulatedSites.East, SimulatedSites.West).Partition();
        sites.Promote("e1");
        AssertSuccessor(ledger, kept, ledger.Append("lost", "w1"), "e1");
        Assert.Empty(ledger.Signatures.Violations);
    });

    [Fact]
    public void Volumes_that_are_all_rolled_back_start_a_new_origin_each_time() => Run(static ledger =>
    {
        var (kept, images, lost) = (ledger.Append("kept"), ledger.CopyVolumes(), ledger.Append("lost"));
        for (var rollbacks = 0; rollbacks < 2; rollbacks++)
        {
            ledger.Kill([.. Members, "p"]);
            Assert.All(images, (image, i) => image.WriteTo(ledger.World[Members[i]].Disk));
            ledger.Restart(Members);
            lost = AssertSuccessor(ledger, kept, lost, "n1");
        }
    });

    [Fact]
    public void Rolled_back_member_and_a_lagging_one_that_kept_running_start_a_new_origin() => Run(static ledger =>
    {
        ledger.Await(ledger.Group("p").TransferLeadership("n1"));
        var kept = ledger.Append("kept");
        ledger.RunFor(2);
        var images = ledger.CopyVolumes();
        ledger.World.Network.Around("n3").Partition();
        var lost = ledger.Append("lost", "n1");
        ledger.Kill("n1", "n2", "p");
        images[1].WriteTo(ledger.World["n2"].Disk);
        ledger.World.Network.Between("n2", "n3").Reset().Heal();
        ledger.Restart("n2");
        AssertSuccessor(ledger, kept, lost, "n3");
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Isolated_clones_with_the_same_keys_start_their_own_origin(bool keepsOrigin) => Run(
        static ledger =>
        {
            var (kept, images, clones) = (ledger.Append("kept"), ledger.CopyVolumes(), new[] { "c1", "c2", "c3" });
            ledger.AddNodes(clones, SimulatedSites.List(clones).Replace("\"c", "\"n", StringComparison.Ordinal));
            ledger.World.Network.Across([.. Members, "p"], clones).Partition();
            foreach (var (i, clone) in clones.Index())
            {
                images[i].WriteTo(ledger.World[clone].Disk);
                ledger.Keys[clone] = [Key(Members[i])];
            }

            ledger.Restart(clones);
            ledger.RunFor(30);
            AssertSuccessor(ledger, kept, ledger.Append("lost"), "c1");
            Assert.Equal(kept.Checkpoint.Origin, ledger.Append("more").Checkpoint.Origin);
        },
        ledger => ledger.KeepsOrigin = keepsOrigin);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Rolling_restart_keeps_the_origin_and_a_full_restart_only_if_configured(bool keepsOrigin) => Run(
        ledger =>
        {
            var first = ledger.Append("a").Checkpoint;
            Array.ForEach(Members, name => ledger.Restart(name));
            Assert.Equal(first.Origin, ledger.Append("b").Checkpoint.Origin);
            ledger.Restart(Members);
            Assert.Equal(keepsOrigin, first.Origin == ledger.Append("c").Checkpoint.Origin);
            ledger.Await(new LedgerVerifier(ledger.Policy, first).Advance(ledger.Client));
        },
        ledger => ledger.KeepsOrigin = keepsOrigin);

    [Fact]
    public void Process_votes_for_one_content_in_each_round_and_never_in_an_earlier_round()
    {
        var memory = new SignerMemory();
        Assert.True(Votes("a", round: 5) && Votes("b", round: 1) && Votes("a", round: 5));
        Assert.False(Votes("a", round: 5, root: 1) || Votes("a", round: 5, roster: 1) || Votes("a", round: 4));
        Assert.True(Votes("a", round: 6, root: 1));

        bool Votes(string origin, long round, byte root = 0, ulong roster = 0) => memory.TryVote(
            new Head { Origin = origin, Round = new Round { Number = round, Roster = { roster } } }, ByteString.CopyFrom(root));
    }

    /// <summary>Checks the new history against proofs of the old one, and returns a proof for the next fork to lose.</summary>
    private static LedgerProof AssertSuccessor(LedgerWorld ledger, LedgerProof kept, LedgerProof lost, string node)
    {
        var (next, verifier) = (ledger.Append($"new at {ledger.World.Now}", node), new LedgerVerifier(ledger.Policy, kept.Checkpoint));
        Assert.Empty(ledger.Signatures.Violations);
        Assert.DoesNotContain(next.Checkpoint.Origin, new[] { kept.Checkpoint.Origin, lost.Checkpoint.Origin });
        ledger.Await(verifier.Audit(ledger[node]));
        verifier.Verify(Bytes("kept"), kept);
        Fails(LedgerFailure.Loss, () => ledger.Await(verifier.Confirm(lost.Checkpoint, ledger[node])));
        Assert.Null(ledger.Await(ledger[node].Fetch($"{lost.Checkpoint.OriginId}/tile/0/000.p/{lost.Checkpoint.Size}", int.MaxValue)));
        return next;
    }
}

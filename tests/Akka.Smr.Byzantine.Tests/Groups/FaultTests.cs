using Akka.Actor;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Byzantine.Tests.Support;
using Akka.Smr.Retries;
using Akka.Smr.TestKit.Linearizability;
using Google.Protobuf;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Groups;

[Trait("Category", "Slow")]
public sealed class FaultTests
{
    public static TheoryData<ulong> Seeds => [.. Soak.Range(3, 200)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void History_is_linearizable_with_faulty_validators_crashes_and_lost_frames(ulong seed) => VirtualGroup.Run(
        static group =>
        {
            var (random, history) = (group.World.RandomOf("faults"), new CallHistory<long, long, long>(0, (sum, x) => (sum + x, sum + x)));
            var honest = group.Names[Quorums.Faulty(group.Names.Count)..];
            var (seen, calls, loss) = (new List<Wire.Signed>(), new List<(Call<long> Call, Task<SmrResult<long>> Result)>(), 0.1);
            var announced = new SortedDictionary<string, Wire.LevelAnnouncement>(StringComparer.Ordinal);
            group.Network.Delay = () => TimeSpan.FromMilliseconds(random.Next(random.Chance(loss / 4) ? 700 : 20));
            group.Network.Filter = (from, _, frame) =>
            {
                if (frame.Request is { } request)
                    seen.Add(request);
                if (frame.Heartbeat?.Announcement is { } announcement)
                    announced[from] = announcement;
                return random.Chance(loss) ? null : group.Names.Except(honest).Contains(from) ? Misbehave(from, frame) : frame;
            };
            for (var step = 1; step <= 80; step++)
            {
                var (client, amount) = (group.Client(random.Pick(["ann", "bob"])), random.Chance(0.3) ? 0 : step);
                calls.Add(
                    (history.Invoked(amount), amount == 0 ? client.Query<long>(new GetTotal()) : client.Execute<long>(new Add(amount))));
                group.RunFor(random.Next(200) / 1000.0);
                if (step == 40)
                    ReleaseHold();
                if (step % 16 == 0)
                    group.Restart(random.Pick(honest));
                while (calls.Count > 0 && (calls.Count > 4 || step == 80 || calls[0].Result.IsCompleted))
                {
                    history.Returned(calls[0].Call, group.Await(calls[0].Result).ValueOrThrow());
                    calls.RemoveAt(0);
                }
            }

            loss = 0;
            group.AwaitAgreement(honest);
            Assert.All(honest, name => Assert.Equal(FeatureLevels.Newest, group.StatusOf(name).FeatureLevel));
            Assert.Equal(Verdict.Linearizable, history.Check());
            Assert.Empty(honest.SelectMany(name => group[name].Status.Accused).Intersect(honest));

            void ReleaseHold()
            {
                Assert.All(honest, name => Assert.NotEqual(FeatureLevels.Newest, group.StatusOf(name).FeatureLevel));
                group.Hold("v3", "off");
                group.Restart("v3");
            }

            void RaiseLevel(Wire.Block block)
            {
                block.Items.Clear();
                block.Items.Add(Block.LevelMarker);
                block.Announcements.Add(announced.Values);
            }

            Wire.Frame? Misbehave(string from, Wire.Frame frame) => random.Next(6) switch
            {
                0 => null,
                1 when frame.Vote is { } vote => new Wire.Frame { Vote = group.Resign(from, vote, Hash.Nil) },
                1 => group.Tamper(from, frame, static block => block.Items.Clear()),
                2 => group.Tamper(from, frame, block => block.Items.Add(new Wire.Block.Types.Item { Request = random.Pick(seen) })),
                3 => group.Tamper(from, frame, RaiseLevel),
                _ => group.Lie(from, frame),
            };
        },
        seed, Parties.Roster(seed % 4 == 0 ? 7 : 4), seed % 3 == 0 ? static _ => Props.Create<TableCounter>() : null, held: "v3");

    [Fact]
    public void Client_accepts_neither_one_validators_repeated_lie_nor_an_unsigned_second() => VirtualGroup.Run(static group =>
    {
        var truthAt = group.World.Now + TimeSpan.FromSeconds(3);
        group.Network.Filter = (from, to, frame) =>
            to != "ann" ? frame : from is "v0" or "v1" ? group.Lie("v0", frame) : group.World.Now > truthAt ? frame : null;
        Assert.Equal(1, group.Add());
    });

    [Fact]
    public void Conflicting_votes_are_kept_reported_and_verifiable_offline() => VirtualGroup.Run(static group =>
    {
        group.Network.Filter = (from, to, frame) =>
        {
            if (from == "v0" && frame.Vote is { } vote)
                group.Network.Inject(from, to, new Wire.Frame { Vote = group.Resign(from, vote, Hash.Nil) });
            return frame;
        };
        group.AddEach(3);
        group.RunFor(1);
        group.Restart("v1");
        group.AwaitAgreement(group.Names);
        var evidence = Assert.Single(group.Await(group.Client().Status())[1].Evidence);
        Assert.Equal("v0", ValidatorEvidence.Verify(evidence.ToJson(), Genesis.Parse(group.Genesis.ToJson())).Key.Name);
        Assert.Equal(HealthStatus.Degraded, ValidatorHostingExtensions.HealthOf(group["v1"]).Status);
    });

    [Fact]
    public void Proposer_that_omits_requests_or_claims_tomorrow_fires_no_timer() => VirtualGroup.Run(static group =>
    {
        group.Execute(new AddLater(TimeSpan.FromHours(1)));
        foreach (var days in new[] { 0, 1 })
        {
            group.Network.Filter = (from, _, frame) => from != "v0" ? frame : group.Tamper(from, frame, block =>
            {
                block.Items.Clear();
                (block.Time, block.Timers) = (block.Time + (days * TimeSpan.TicksPerDay), days);
            });
            group.AddEach(5);
        }

        Assert.Equal(10, group.Query<long>(new GetTotal()));
    });

    [Fact]
    public void Later_round_decides_when_delays_exceed_the_clock_tolerance() => VirtualGroup.Run(
        static group =>
        {
            group.Network.Delay = static () => TimeSpan.FromSeconds(2);
            Assert.Equal(1, group.Add());
        },
        roster: Parties.Roster() with { ClockTolerance = TimeSpan.FromMilliseconds(100) });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Catching_up_continues_elsewhere_when_a_peer_withholds_or_forges_blocks(bool forges) => VirtualGroup.Run(group =>
    {
        group.World["v3"].Crash();
        var start = group.World.Now;
        group.AddEach(70);
        Assert.True(group.World.Now - start < TimeSpan.FromSeconds(4), "The absent proposer must lose its turn.");
        var asked = 0;
        group.Network.Filter = (from, to, frame) =>
        {
            if (from != "v0")
                return to == "v3" && asked == 0 ? null : frame;
            if (frame.BodyCase == Wire.Frame.BodyOneofCase.Height)
                frame.Height = long.MaxValue;
            if (frame.Decisions?.Items is not [var first, ..])
                return frame;
            asked++;
            var block = Wire.Block.Parser.ParseFrom(first.Block);
            block.Items.Clear();
            first.Block = block.ToByteString();
            for (var i = 0; i < first.Votes.Count; i++)
                first.Votes[i] = group.Resign(from, first.Votes[i], Hash.Of(first.Block.Span));
            return forges ? frame : null;
        };
        group.Restart("v3");
        group.AwaitAgreement(group.Names);
        group.World["v1"].Crash();
        Assert.Equal(71, group.Add());
    });

    [Fact]
    public void Block_that_arrives_by_voting_and_by_catching_up_is_applied_once() => VirtualGroup.Run(static group =>
    {
        var (held, races) = (new List<(string From, Wire.Frame Frame)>(), 0);
        group.Network.Filter = (from, to, frame) =>
        {
            if (to != "v3" || frame is not ({ Vote.Phase: (uint)Phase.Precommit } or { Decisions: not null }))
                return frame;
            held.Insert(races % 2 * held.Count, (from, frame));
            if (frame.Decisions is not null)
            {
                held.ForEach(one => group.Network.Inject(one.From, to, one.Frame));
                (held, races) = ([], races + 1);
            }

            return null;
        };
        for (var total = 1; total <= 4; total++)
        {
            group.Add();
            group.AwaitAgreement(group.Names);
            Assert.Equal((total, total + 1), (group.LocalTotal("v3"), group.World["v3"].Disk.EventsOf("validator-blocks").Count));
        }
    });

    [Fact]
    public void Validator_with_other_results_halts_and_the_others_go_on() => VirtualGroup.Run(
        static group =>
        {
            group.AddEach(3);
            group.RunFor(4);
            Assert.Contains("differ from the quorum's", group.Await(group.Client().Status())[2].Problem);
            Assert.Equal(["v2"], group["v0"].Status.Missing);
            Assert.Contains("missing: v2", group.Await(group["v0"].Replica.Status()).PackageWarning);
            Assert.Equal(3, group.Query<long>(new GetTotal()));
            Assert.NotEqual(SmrOutcome.Done, group.Await(group["v2"].Replica.Query<long>(new GetTotal(), ReadConsistency.Local)).Outcome);
        },
        machine: static node => Counter.On(node, skew: node == "v2" ? 1 : 0));

    [Fact]
    public void Failed_write_halts_a_validator_until_it_is_restarted() => VirtualGroup.Run(static group =>
    {
        group.World["v0"].Crash();
        group.World["v1"].Disk.FailNextWrite(WriteFault.FailsButLands);
        var waiting = group.Client().Execute<long>(new Add(1));
        group.RunFor(10);
        Assert.Contains("storage has failed", group["v1"].Status.Problem);
        Assert.Contains("needs 3 of the 4", ValidatorHostingExtensions.HealthOf(group["v2"]).Description);
        group.Restart("v1");
        Assert.Equal(1, group.Await(waiting).ValueOrThrow());
    });

    [Fact]
    public void Replica_that_fails_at_any_moment_of_a_block_resumes_under_its_running_validator() => VirtualGroup.Run(static group =>
    {
        group.World["v0"].Crash();
        for (var step = 1; step <= 12; step++)
        {
            var waiting = group.Client().Execute<long>(new Add(1));
            group.RunFor(step * 0.002);
            group.World["v1"].System.ActorSelection("/system/smr-replica-counter/machine-*").Tell(PoisonPill.Instance);
            group.World.RunUntil(() => group["v1"].Status.Problem is not null, TimeSpan.FromSeconds(5));
            Assert.Equal(step, group.Await(waiting).ValueOrThrow());
            group.AwaitAgreement("v1", "v2", "v3");
        }

        Assert.Empty(group["v2"].Status.Evidence);
    });

    [Fact]
    public void Damaged_frames_stop_neither_validators_nor_clients() => VirtualGroup.Run(static group =>
    {
        var random = group.World.RandomOf("damage");
        group.Network.Filter = (from, to, frame) =>
        {
            for (var copy = 0; copy < 15 && from is "v0" or "bob"; copy++)
            {
                var bytes = frame.ToByteArray();
                bytes[random.Next(random.Chance(0.5) ? bytes.Length : Math.Min(8, bytes.Length))] ^= (byte)(1 << random.Next(8));
                Record.Exception(() => group.Network.Inject(from, to, Wire.Frame.Parser.ParseFrom(bytes)));
            }

            for (var field = 1; field <= 12 && from == "v0"; field++)
                group.Network.Inject(from, to, Wire.Frame.Parser.ParseFrom(new byte[] { (byte)((field << 3) | 2), 0 }));
            return frame;
        };
        Assert.All(Enumerable.Range(1, 12), total => Assert.Equal(total, group.Add(1, "bob")));
        group.AwaitAgreement(group.Names);
    });
}

using Xunit;
using static Akka.Smr.TestKit.Tests.Recovery.RecoveryWorld;

namespace Akka.Smr.TestKit.Tests.Recovery;

/// <summary>
/// Loses a random majority under load, several times in a row. Each recovery is interrupted by crashes and partitions, and repeated.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RecoverySimulation
{
    public static TheoryData<int> Seeds => Soak.Number("SMR_SEED") is { } seed
        ? [seed]
        : [.. Enumerable.Range(1, Soak.Number("SMR_RECOVERY_SEEDS") ?? Soak.Seeds(regular: 4, soak: 200))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Commands_up_to_the_announced_position_survive_each_recovery(int seed) => Run(
        (ulong)seed,
        nodes: 3 + (seed % 3),
        group =>
        {
            var disasters = new Disasters(group);
            for (var round = 0; round < 3; round++)
                disasters.Play();
        },
        "akka.smr.group { request-timeout = 2 s, raft.snapshot-after-entries = 25 }");

    private sealed class Disasters(RecoveryWorld group)
    {
        private readonly SimulatedWorld _world = group.World;
        private readonly SeededRandom _random = group.World.RandomOf("disasters");
        private readonly string[] _nodes = [.. group.World.Nodes.Select(static node => node.Name)];

        // The commands since the last check. The number of a command is unique.
        private readonly List<(int Number, Task<SmrResult<int>> Result)> _sent = [];
        private int _lastNumber;
        private int[] _checked = [];

        private string[] Running => Array.FindAll(_nodes, node => _world[node].State == NodeState.Running);

        public void Play()
        {
            WorkWithLaggingMembers();
            var lost = _nodes.OrderBy(_ => _random.NextUInt64()).Take((int)_random.Next((_nodes.Length + 1) / 2, _nodes.Length)).ToArray();
            group.Crash(lost);
            _world.Network.All.Heal();
            var wiped = Array.FindAll(lost, _ => _random.Chance(0.5));
            group.Wipe(wiped);
            group.Start(wiped);
            foreach (var node in Running.Where(_ => _random.Chance(0.3)))
                Restart(node);

            var plan = group.Until(() => group[_random.Pick(Running)].InspectSurvivors(), static plan => plan.Obstacle is null);
            Assert.True(plan.NeedsRecovery);
            var report = RecoverWithInterruptions(plan);
            var stopped = lost.Except(wiped).ToArray();
            group.Start(stopped);
            foreach (var node in stopped)
                group.AwaitStatus(node, static status => status.FaultKind == ReplicaFault.Superseded);
            AddAgain(stopped, report);
            Check(plan, report);
        }

        private void WorkWithLaggingMembers()
        {
            Work(TimeSpan.FromSeconds(1));
            for (var faults = _random.Next(3); faults > 0; faults--)
            {
                _world.Network.Around(_random.Pick(_nodes)).Partition();
                Work(_random.Next(TimeSpan.Zero, TimeSpan.FromSeconds(1.5)));
            }
        }

        /// <summary>Sends commands through random nodes. Some are large, so that chunks of the feed fill up.</summary>
        private void Work(TimeSpan duration)
        {
            for (var end = _world.Now + duration; _world.Now < end;)
            {
                var note = new Note(++_lastNumber, new string('x', _random.Chance(0.1) ? 20_000 : 0));
                _sent.Add((note.Number, group[_random.Pick(Running)].Execute<int>(note)));
                _world.RunFor(_random.Next(TimeSpan.Zero, TimeSpan.FromMilliseconds(80)));
            }
        }

        private RecoveryReport RecoverWithInterruptions(RecoveryPlan plan)
        {
            for (var interruptions = _random.Next(4); interruptions > 0; interruptions--)
            {
                var (call, victim) = (group[_random.Pick(Running)].Recover(plan, Confirmed), _random.Pick(Running));
                if (_random.Chance(0.5))
                    group.RunToDiskStep(victim, 1 + _random.Next(12), () => call.IsCompleted);
                else
                    Work(_random.Next(TimeSpan.Zero, TimeSpan.FromSeconds(3)));
                if (_random.Chance(0.7))
                {
                    Restart(victim);
                    continue;
                }

                _world.Network.Around(victim).Partition();
                Work(_random.Next(TimeSpan.Zero, TimeSpan.FromSeconds(3)));
                _world.Network.All.Heal();
            }

            // A call is refused while a node is still starting or reconnecting.
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    return group.Await(group[_random.Pick(Running)].Recover(plan, Confirmed));
                }
                catch (SmrRejectedException refused) when (refused.Reason == SmrRejection.Unavailable && attempt < 10)
                {
                    Work(TimeSpan.FromSeconds(1));
                }
            }
        }

        private void Restart(string node)
        {
            group.Crash(node);
            group.Start(node);
        }

        private void AddAgain(string[] superseded, RecoveryReport report)
        {
            group.Wipe(superseded);
            group.Start(superseded);
            var member = report.Members[0].Name;
            foreach (var node in _nodes.Except(report.Members.Select(static member => member.Name)))
            {
                group.Until(
                    () => group[member].AddMember(node, SimulatedGroup.AddressOf(node)),
                    _ => group.Await(group[member].Status()).Members.Any(each => each.Name == node && each.Kind == "voter"));
            }
        }

        private void Check(RecoveryPlan plan, RecoveryReport report)
        {
            // Every command has its outcome after the request timeout, unless its node has crashed.
            _world.RunFor(TimeSpan.FromSeconds(5));
            var notes = group.Read(_random.Pick(_nodes));
            Assert.Equal(_checked, notes.Take(_checked.Length));
            Assert.Equal(notes.Distinct(), notes);
            Assert.InRange(report.RecoveredIndex, plan.Survivors.Max(static survivor => survivor.CommitIndex), long.MaxValue);
            foreach (var (number, call) in _sent.Where(static sent => sent.Result.IsCompletedSuccessfully))
            {
                var result = group.Await(call);
                var isLost =
                    result.Index < report.FirstIndex && (result.Index > report.RecoveredIndex || result.Term > report.RecoveredTerm);
                if (result.IsDone && !isLost)
                    Assert.True(notes.ElementAtOrDefault(result.Value - 1) == number, $"Command {number} is missing: {result}.");
                else if (result.Outcome == SmrOutcome.Rejected)
                    Assert.DoesNotContain(number, notes);
                Assert.False(result.IsDone && isLost && !plan.MayLoseCommands, $"Command {number} was lost without a warning.");
            }

            foreach (var node in _nodes)
            {
                group.AwaitStatus(node, static status => status is { IsHealthy: true, MissingEvents: 0, IsCountingEvents: false });
                Assert.Equal(notes, group.Read(node, ReadConsistency.Local));
                Assert.Equal(notes, group.Events(node, notes.Length));
            }

            _checked = notes;
            _sent.Clear();
        }
    }
}

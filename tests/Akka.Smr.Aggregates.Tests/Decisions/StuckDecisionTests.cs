using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Tests.Regions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>A command handler that never returns, on real threads.</summary>
[Trait("Category", "Slow")]
public sealed class StuckDecisionTests
{
    [Fact]
    [Hazard(93)]
    public async Task Stuck_command_fails_once_and_its_retries_do_not_block_the_next_leader()
    {
        var trap = new Trap();
        await using var nodes = new RegionNodes(
            3,
            more: "shards = 2, replace-after = 10 m, group.raft.sleep-after = 2 s\n"
                + "group { stuck-handler-report-after = 4 s, stuck-handler-timeout = 5 s }")
        {
            Aggregate = Props.Create(() => new Loan(trap)),
        }.StartInitialNodes();
        try
        {
            var plan = await nodes.Until("n1", static plan => plan.IsFounded);
            var (stuck, other) = (IdIn(plan, 1), IdIn(plan, 2));
            var failure = Retried(nodes, stuck, new SmrCommand(new Pay(0), "loop", 1));
            await trap.Entered.Task.WaitAsync(RegionNodes.DefaultTimeout);

            Assert.Equal(1, await Retried(nodes, other, new Pay(1)));
            var reason = Assert.IsType<SmrCommandFailedException>(await failure).Message;
            Assert.Contains(nameof(Pay), reason, StringComparison.Ordinal);
            Assert.Contains("stuck-handler-timeout", reason, StringComparison.Ordinal);

            // A leader change before the failure was logged costs one more thread. No retry after it does.
            var lost = trap.Threads;
            Assert.IsType<SmrCommandFailedException>(await Retried(nodes, stuck, new SmrCommand(new Pay(0), "loop", 1)));
            Assert.Equal(2, await Retried(nodes, stuck, new Pay(2)));
            await Polling.Until(
                "all replicas are healthy",
                () => Task.WhenAll(plan.Nodes.Select(node => Smr.Get(nodes.System(node.Name)).Status($"{RegionNodes.Region}.1"))),
                static statuses => statuses.All(static status => status.IsHealthy));
            Assert.Equal(lost, trap.Threads);
        }
        finally
        {
            trap.Released.SetResult();
        }
    }

    private static string IdIn(RegionPlan plan, int shard) =>
        Enumerable.Range(0, 1000).Select(static number => $"loan-{number}").First(id => plan.Slices[Slices.Of(id)] == shard);

    /// <summary>Sends a command until its outcome is known, and returns the reply or the failure.</summary>
    private static async Task<object> Retried(RegionNodes nodes, string id, object command) => await Polling.Until(
        "the outcome is known",
        async () =>
        {
            try
            {
                return await nodes.Ask<object>("n1", id, command);
            }
            catch (Exception thrown) when (thrown is SmrCommandFailedException or SmrRejectedException or SmrUnknownOutcomeException)
            {
                return thrown;
            }
        },
        static outcome => outcome is not (SmrRejectedException or SmrUnknownOutcomeException));

    internal sealed class Trap
    {
        private int _threads;

        public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new();

        public int Threads => _threads;

        public void Block()
        {
            Interlocked.Increment(ref _threads);
            Entered.TrySetResult();
            Released.Task.Wait();
        }
    }

    internal sealed class Loan : Aggregate<int>
    {
        public Loan(Trap trap) => Command<Pay>((_, pay) =>
        {
            if (pay.Amount == 0)
                trap.Block();
            return Reply(pay.Amount);
        });
    }
}

using Akka.Smr.Cluster.Tests;
using Akka.Smr.Raft.Tests;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis.Processes;

/// <summary>Tests the coordination service in three processes that are killed, paused and restarted.</summary>
[Trait("Category", "Slow")]
public sealed class ProcessTests
{
    [Fact]
    [Hazard(77)]
    public async Task Transactions_locks_sessions_and_watches_keep_their_promises_while_processes_are_killed_and_stopped()
    {
        await using var group = new ProcessGroup();
        await group.Progress();
        for (var member = 0; member < ProcessGroup.Members; member++)
        {
            await group.Kill(member);
            await group.Progress();
            group.Start(member);
            await group.Progress();

            // Pause the holder until another process has the lock. Its write must then be rejected.
            var refused = group.Referee.Refused;
            var (process, token) = await group.Referee.PauseHolder().WaitAsync(TimeSpan.FromMinutes(1));
            await Patience.Until("another one has the lock", () => group.Referee.Token > token, TimeSpan.FromMinutes(1));
            process.Resume();
            await Patience.Until("the storage refuses who was stopped", () => group.Referee.Refused > refused, TimeSpan.FromMinutes(1));
        }

        await group.Judge();
    }
}

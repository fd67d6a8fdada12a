using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis.Processes;

/// <summary>Tests the coordination service in three processes that are killed, paused and restarted.</summary>
[Trait("Category", "Slow")]
public sealed class ProcessTests
{
    [Fact]
    [Hazard(77)]
    [Trait("Category", "Long")]
    public async Task Invariants_hold_while_processes_are_killed_and_paused()
    {
        await using var group = new ProcessGroup();
        await group.AwaitProgress();
        for (var member = 0; member < ProcessGroup.Members; member++)
        {
            await group.Kill(member);
            await group.AwaitProgress();
            group.Start(member);
            await group.AwaitProgress();

            // Pause the holder until another process has the lock. Its write must then be rejected.
            var refused = group.LockMonitor.Refused;
            var (resume, token) = await group.LockMonitor.PauseHolder().WaitAsync(TimeSpan.FromMinutes(1));
            await Polling.Until("another one has the lock", () => group.LockMonitor.Token > token, TimeSpan.FromMinutes(1));
            resume();
            await Polling.Until("the stale write is rejected", () => group.LockMonitor.Refused > refused, TimeSpan.FromMinutes(1));
        }

        await group.Verify();
    }
}

using Akka.Smr.Coordination.Clients;
using Xunit;

namespace Akka.Smr.Coordination.Tests;

public sealed class PromiseTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Canceled_promise_is_not_retained_until_the_actor_system_terminates(bool isCanceledFirst)
    {
        using var termination = new CancellationTokenSource();
        var tasks = Enumerable.Range(0, 100).Select(_ =>
        {
            using var caller = new CancellationTokenSource();
            if (isCanceledFirst)
                caller.Cancel();
            var promise = new Promise<int>(new TaskCompletionSource<int>(), caller.Token, termination.Token);
            caller.Cancel();
            Assert.True(promise.Task.IsCanceled);
            return new WeakReference(promise.Task);
        }).ToList();

        GC.Collect();

        Assert.InRange(tasks.Count(static task => task.IsAlive), 0, 1);
    }
}

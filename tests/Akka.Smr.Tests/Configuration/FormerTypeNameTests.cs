using Akka.Actor;
using Xunit;

namespace Akka.Smr.Tests.Configuration;

/// <summary>Type names that applications may have copied from the HOCON of version 1.0.0 still resolve.</summary>
public sealed class FormerTypeNameTests
{
    [Theory]
    [InlineData("type = \"Akka.Smr.Groups.SleepingThreads, Akka.Smr\"")]
    [InlineData("executor = \"Akka.Persistence.Log.Storage.SleepingThread, Akka.Persistence.Log\"")]
    public async Task Dispatcher_configured_with_a_former_type_name_runs_on_its_own_thread(string setting)
    {
        using var system = ActorSystem.Create("former", $"copied {{ {setting} }}");
        var isOnThePool = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);

        system.Dispatchers.Lookup("copied").Schedule(() => isOnThePool.SetResult(Thread.CurrentThread.IsThreadPoolThread));

        Assert.False(await isOnThePool.Task.WaitAsync(TimeSpan.FromMinutes(1)));
    }
}

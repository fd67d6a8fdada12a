using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Sockets;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Clones;

/// <summary>Tests real connections to a node whose endpoint manager is suspended, so that it starts no reader.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Real")]
public sealed class UnreadConnectionTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly List<ActorSystem> _systems = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_the_connection_without_a_reader_is_closed_and_its_node_connects_again(bool usesSockets)
    {
        var (server, served, ignored) = (Start(usesSockets), Start(usesSockets), Start(usesSockets));
        var guardian = $"{server.Provider.DefaultAddress}/user";
        var warning = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var closed = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await AwaitAnswer(served, guardian);
        server.EventStream.Subscribe<Warning>(server.ActorOf(Props.Create<FirstWarning>("has not begun to read", warning)));
        ignored.EventStream.Subscribe<Warning>(ignored.ActorOf(Props.Create<FirstWarning>("Disassociated", closed)));
        var manager = (IInternalActorRef)await server.ActorSelection("/system/endpointManager").ResolveOne(WaitTimeout);

        manager.Suspend();
        while (!warning.Task.IsCompleted || !closed.Task.IsCompleted)
            Assert.False(await Answers(ignored, guardian));
        manager.Resume();

        Assert.Contains($":{ignored.Provider.DefaultAddress.Port},", await warning.Task, StringComparison.Ordinal);
        await AwaitAnswer(ignored, guardian);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(static system => system.Terminate()));

    private static async Task AwaitAnswer(ActorSystem caller, string path)
    {
        for (var hasAnswered = false; !hasAnswered;)
            hasAnswered = await Answers(caller, path);
    }

    private static async Task<bool> Answers(ActorSystem caller, string path)
    {
        Assert.True(caller.Uptime < WaitTimeout, "The connection was not replaced.");
        try
        {
            await caller.ActorSelection(path).ResolveOne(TimeSpan.FromMilliseconds(500));
            return true;
        }
        catch (ActorNotFoundException)
        {
            return false;
        }
    }

    private ExtendedActorSystem Start(bool usesSockets)
    {
        var config = ConfigurationFactory.ParseString("""
            akka { loglevel = WARNING, stdout-loglevel = OFF, loggers = [], actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0, connection-timeout = 2 s }
            """).WithFallback(SmrDefaults.Config);
        _systems.Add(ActorSystem.Create("unread", usesSockets ? SocketTransport.Selection.WithFallback(config) : config));
        return (ExtendedActorSystem)_systems[^1];
    }

    private sealed class FirstWarning(string part, TaskCompletionSource<string> first) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if ($"{message}".Contains(part, StringComparison.Ordinal))
                first.TrySetResult($"{message}");
        }
    }
}

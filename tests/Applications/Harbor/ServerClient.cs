using Akka.Actor;
using Akka.Configuration;
using Akka.Smr;
using Akka.Smr.Persistence;

namespace Released;

/// <summary>An application without replicas that uses one node of <c>smr serve</c>.</summary>
internal sealed class ServerClient
{
    private readonly ServiceLoad _load;

    public ServerClient(int port)
    {
        var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            {{Support.Logging}}
            akka {
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0, maximum-frame-size = 1100 KiB }
              smr.group { members = ["n1=akka.tcp://smr@127.0.0.1:{{port}}"], request-timeout = 80 s }
              persistence.journal.smr.recovery-event-timeout = 90 s
            }
            """).WithFallback(SmrDefaults.Config));
        ReplicatedJournal.Get(system);
        _load = new ServiceLoad(system);
    }

    public async Task<string> Execute(string[] words)
    {
        await (words switch
        {
            ["set-up"] => _load.SetUp(),
            ["write", var round] => _load.Write(int.Parse(round)),
            ["verify", var rounds] => _load.Verify(int.Parse(rounds)),
            _ => throw new ArgumentException($"Unknown command: {string.Join(' ', words)}"),
        });
        return "done";
    }
}

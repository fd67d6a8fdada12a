using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Sockets;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Tests a node on a machine that trusts an unrelated authority too. Only a new process can have other trusted roots.</summary>
[Collection(TestCollections.IdleProcesses)]
public sealed class TrustedMachineTests
{
    [LinuxFact]
    public Task DotNetty_admits_only_the_authority_of_its_certificate() =>
        Check("Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote");

    [LinuxFact]
    public Task Sockets_admit_only_the_authority_of_their_certificate() => Check(typeof(SocketTransport).AssemblyQualifiedName!);

    private static async Task Check(string transport)
    {
        using TestCertificateAuthority own = new(), unrelated = new();
        using var roots = new TemporaryFile($"{File.ReadAllText(own.Authority)}\n{File.ReadAllText(unrelated.Authority)}");
        var (folder, port) = (own.WriteNodeFolder(), FreePorts.Take(1)[0]);
        using var settings = new TemporaryFile($$"""
            {{Remoting(folder)}}
            akka.remote.dot-netty.tcp { port = {{port}}, transport-class = "{{transport}}" }
            akka.persistence.journal.plugin = akka.persistence.journal.inmem
            akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem
            akka.smr.group.allow-volatile-journal = on
            akka.smr.groups.accounts.members = ["n1=akka.ssl.tcp://bank@127.0.0.1:{{port}}"]
            """);
        var launcher = new ProcessLauncher("dotnet", Path.Combine(AppContext.BaseDirectory, "Bank.dll"), "bank", settings.Path)
        {
            IsShortRun = true,
            Environment = { ["SSL_CERT_FILE"] = roots.Path },
        };
        await using var node = launcher.Start();

        await Polling.Until("the own authority's peer is admitted", () => IsAnswered(folder), static answered => answered);
        var refusal = node.WaitForLine("is not a private authority of this node's certificate");

        Assert.False(await IsAnswered(unrelated.WriteNodeFolder()));
        await refusal;

        async Task<bool> IsAnswered(string certificates)
        {
            var config = ConfigurationFactory.ParseString($"""
                {Remoting(certificates)}
                akka.loglevel = OFF
                akka.remote.dot-netty.tcp.ssl.suppress-validation = on
                """);
            var peer = ActorSystem.Create("peer", SocketTransport.Selection.WithFallback(config));
            var guardian = peer.ActorSelection($"akka.ssl.tcp://bank@127.0.0.1:{port}/user");
            var failure = await Record.ExceptionAsync(() => guardian.ResolveOne(TimeSpan.FromSeconds(2)));
            await peer.Terminate();
            return failure is null;
        }
    }

    private static string Remoting(string certificates) => $$"""
        akka.actor.provider = remote
        akka.remote.transport-failure-detector.heartbeat-interval = 200 ms
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0, enable-ssl = on, ssl.certificate.path = "{{certificates}}" }
        """;
}

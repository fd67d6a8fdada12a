using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Comparison;

/// <summary>
/// A real etcd, if installed, and a node that serves the same API. Both receive the same requests, so the tests that use them run
/// sequentially.
/// </summary>
[CollectionDefinition(Name)]
public sealed partial class ComparedServers : IAsyncLifetime, IAsyncDisposable, ICollectionFixture<ComparedServers>
{
    public const string Name = "etcd and a node";

    private readonly EtcdNode _node = new();
    private RealEtcd? _real;

    /// <summary>The server names for tests that check both servers. The node is always tested; etcd only if it is installed.</summary>
    public static TheoryData<string> Each { get; } = Programs.Etcd is null || Programs.Etcdctl is null
        ? ["the node"]
        : ["the node", "etcd"];

    /// <summary>The addresses of both servers, with the real etcd first.</summary>
    public Uri[] Servers => [_real!.Address, _node.Server.Address];

    /// <summary>The node that serves the etcd API.</summary>
    public EtcdNode Node => _node;

    /// <summary>A connection to one of <see cref="Each"/>.</summary>
    public GrpcChannel ChannelTo(string server) => GrpcChannel.ForAddress(server == "etcd" ? _real!.Address : _node.Server.Address);

    public async Task InitializeAsync()
    {
        await _node.InitializeAsync();
        if (Each.Count == 1)
            return;
        _real = new RealEtcd();
        await Polling.Until("etcd serves", () => Try(_real.Address), static revision => revision > 0);
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        if (_real is not null)
            await _real.DisposeAsync();
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    /// <summary>
    /// Runs the same commands, one per line, on both servers and compares the output. A line that ends with &lt;&lt; takes the following
    /// lines, up to a line with only &lt;&lt;, as its input. <c>$LEASE</c> is replaced by the lease that was granted last.
    /// </summary>
    public async Task Compare(string script)
    {
        await Align();
        var transcripts = await Task.WhenAll(Servers.Select(server => Transcribe(server, script)));
        Assert.Equal(transcripts[0], transcripts[1]);
    }

    /// <summary>Brings both servers to the same revision, so that the printed revisions are comparable.</summary>
    /// <returns>The revision.</returns>
    public async Task<long> Align()
    {
        var revisions = await Task.WhenAll(Servers.Select(Revision));
        for (var behind = revisions.Min(); behind < revisions.Max(); behind++)
        {
            using var channel = GrpcChannel.ForAddress(Servers[revisions[0] < revisions[1] ? 0 : 1]);
            await new KV.KVClient(channel).PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("align") });
        }

        return revisions.Max();
    }

    /// <summary>Waits until the given number of keys has the prefix.</summary>
    public static async Task AwaitKeyCount(Uri server, string prefix, int count)
    {
        using var channel = GrpcChannel.ForAddress(server);
        var all = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8(prefix),
            RangeEnd = ByteString.CopyFromUtf8(prefix[..^1] + (char)(prefix[^1] + 1))
        };
        await Polling.Until($"{count} keys begin with {prefix}", async () => await new KV.KVClient(channel).RangeAsync(all), there =>
            there.Kvs.Count == count);
    }

    /// <summary>Masks values that vary between runs. Lease and member ids are numbered in order of appearance.</summary>
    public static string Anonymize(string text)
    {
        var names = new Dictionary<string, string>(StringComparer.Ordinal);
        text = Elapsing().Replace(Term().Replace(text, "$1#"), "remaining(#s)");
        return Identity().Replace(text, found =>
        {
            if (!names.TryGetValue(found.Value, out var name))
                names[found.Value] = name = string.Create(CultureInfo.InvariantCulture, $"#{names.Count + 1}");
            return name;
        });
    }

    private static async Task<string> Transcribe(Uri server, string script)
    {
        var transcript = new StringBuilder();
        var lease = "";
        using var lines = new StringReader(script);
        while (await lines.ReadLineAsync() is { } line)
        {
            var input = new StringBuilder();
            var command = line;
            if (line.EndsWith(" <<", StringComparison.Ordinal))
            {
                command = line[..^3];
                while (await lines.ReadLineAsync() is { } next && next != "<<")
                    input.Append(next).Append('\n');
            }

            var arguments = Words().Matches(command.Replace("$LEASE", lease, StringComparison.Ordinal))
                .Select(static word => word.Value.Trim('\'')).ToArray();
            var output = await Etcdctl.Run(server, arguments, input.ToString());
            if (Granted().Match(output) is { Success: true } granted)
                lease = granted.Groups[1].Value;
            transcript.Append("$ ").Append(line).Append('\n').Append(output);
        }

        return Anonymize(transcript.ToString());
    }

    private static async Task<long> Try(Uri server)
    {
        try
        {
            return await Revision(server);
        }
        catch (RpcException)
        {
            return 0;
        }
    }

    private static async Task<long> Revision(Uri server)
    {
        using var channel = GrpcChannel.ForAddress(server);
        return (await new KV.KVClient(channel).RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("align") })).Header.Revision;
    }

    [GeneratedRegex("""(raft_term":|RaftTerm" : )\d+""")]
    private static partial Regex Term();

    [GeneratedRegex(@"remaining\(\d+s\)")]
    private static partial Regex Elapsing();

    [GeneratedRegex(@"\b([0-9a-f]{16}|\d{17,20})\b|(?<=(held|chair)/)[0-9a-f]+")]
    private static partial Regex Identity();

    [GeneratedRegex("lease ([0-9a-f]+) granted")]
    private static partial Regex Granted();

    [GeneratedRegex("'[^']*'|[^ ]+")]
    private static partial Regex Words();
}

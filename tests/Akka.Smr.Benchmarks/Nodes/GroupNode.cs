using System.Globalization;
using Akka.Actor;
using Akka.Smr.Benchmarks.Machine;

namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>A member of a group that also runs clients.</summary>
internal sealed class GroupNode : PlainNode
{
    private static readonly TimeSpan AdministrationTime = TimeSpan.FromMinutes(5);
    private readonly SmrClient _client;
    private readonly List<string> _members;

    private GroupNode(NodeOptions options)
        : base(options, system => Smr.Get(system).Start(NodeConfiguration.Group, Props.Create<BlobMachine>()))
    {
        _members = [.. options.PortsByName().Keys];
        _client = Smr.Get(System).Client(NodeConfiguration.Group);
    }

    public static GroupNode Start(NodeOptions options) => new(options);

    public override async Task<object> Answer(NodeRequest request)
    {
        switch (request.Verb)
        {
            case Verb.Status:
                return await Status();
            case Verb.Fill:
                var fill = request.Workload!;
                return (await _client.Execute<object>(new Fill(fill.FirstSlot, fill.Slots, fill.Bytes))).IsDone;
            case Verb.TakeSnapshot:
                // Not awaited: it completes only when the snapshot is stored, and the node must handle other requests meanwhile.
                _ = _client.TakeSnapshot();
                return true;
            case Verb.AddMember:
                return await Add(request);
            case Verb.RemoveMember:
                return (await _client.RemoveMember(request.Member)).IsDone;
            case Verb.Scrub:
                var runs = new TaskCompletionSource();
                await await Task.WhenAny(runs.Task, _client.Scrub(progress: new Progress<SmrScrubStatus>(_ => runs.TrySetResult())));
                return true;
            case Verb.Storage:
                return (await _client.Status()).Storage ?? new SmrStorageStatus();
            case Verb.Host:
                return await Host(request.Groups);
            default:
                return await base.Answer(request);
        }
    }

    private async Task<NodeStatus> Status()
    {
        try
        {
            var status = await _client.Status();
            return new NodeStatus(
                status.Role, status.Leader, status.CommitIndex, status.AppliedIndex, status.SnapshotIndex, status.IsHealthy);
        }
        catch (SmrRejectedException)
        {
            return NodeStatus.Absent;
        }
    }

    /// <summary>Starts additional groups like the first one, and concurrently applies one command in its share of them.</summary>
    private async Task<bool> Host(int groups)
    {
        var smr = Smr.Get(System);
        var settings = GroupSettings.Create(NodeConfiguration.Group, System.Settings.Config);
        var clients = new List<SmrClient>(groups);
        for (var i = 0; i < groups; i++)
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"{NodeConfiguration.Group}-{i}");
            FurtherGroups.Add(smr.Start(settings with { Name = name }, Props.Create<BlobMachine>()));
            clients.Add(smr.Client(name));
        }

        await Task.WhenAll(clients.Where((_, i) => _members[i % _members.Count] == Name).Select(static async client =>
        {
            while (!(await client.Execute<object>(new Fill(0, 1, 16))).IsDone)
                await Task.Delay(TimeSpan.FromMilliseconds(100));
        }));
        return true;
    }

    /// <summary>Retries until the member is a voter, because catching up may take longer than the request timeout.</summary>
    private async Task<bool> Add(NodeRequest request)
    {
        using var timeout = new CancellationTokenSource(AdministrationTime);
        while (!timeout.IsCancellationRequested)
        {
            var result = await _client.AddMember(request.Member, request.Address, timeout.Token);
            var members = result.IsDone ? [] : (await _client.Status(timeout.Token)).Members;
            if (result.IsDone || members.Any(member => member.Name == request.Member && member.Kind == "voter"))
                return true;
        }

        return false;
    }
}

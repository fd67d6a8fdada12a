using Akka.Configuration;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>Tracks the release that is installed on each node, and the release that the cluster is meant to run.</summary>
internal sealed class ClusterReleases
{
    private readonly SimulatedClusterSettings _settings;
    private readonly ExecutionRecorder _recorder;
    private readonly Dictionary<string, SimulatedRelease> _installed = new(StringComparer.Ordinal);
    private readonly Dictionary<SimulatedRelease, InMemoryStateMachine> _references = new(ReferenceEqualityComparer.Instance);
    private readonly SimulatedRelease _first;

    public ClusterReleases(SimulatedClusterSettings settings, ExecutionRecorder recorder)
    {
        (_settings, _recorder) = (settings, recorder);
        Target = _first = new SimulatedRelease(settings.StateMachine!);

        // A state machine that cannot be created fails here, before the simulation starts.
        foreach (var release in settings.Releases.Prepend(_first))
            ReferenceOf(release);
    }

    /// <summary>The release of the last deployment or rollback, whether or not it has reached all nodes.</summary>
    public SimulatedRelease Target { get; set; }

    /// <summary>Returns the unreplicated copy of a release's state machine.</summary>
    public InMemoryStateMachine ReferenceOf(SimulatedRelease release)
    {
        if (!_references.TryGetValue(release, out var reference))
        {
            var config = Merge(release.Config, _settings.Config);
            reference = new InMemoryStateMachine(release.StateMachine, config, setup: ChangedTypeBinder.SetupFor(release));
            _references.Add(release, reference);
        }

        return reference;
    }

    /// <summary>Returns true if two replies differ only in that releases with changed types have returned them.</summary>
    public bool AreStoredAlike(object? reply, object? other)
    {
        return _references.Keys.Any(static release => !release.ReplacedTypes.IsEmpty) && FormsOf(reply).Intersect(FormsOf(other)).Any();

        IEnumerable<string> FormsOf(object? value) => _references.Values.Select(reference =>
            Convert.ToHexString(UserPayload.Encode(reference.System.Serialization, value, PayloadUse.Reply, PayloadFormatVersion.Third)));
    }

    public bool IsInstalled(SimulatedNode node) => ReferenceEquals(ReleaseOf(node), Target);

    /// <summary>Installs <see cref="Target"/> on a node, from its next start on.</summary>
    public void Install(SimulatedNode node)
    {
        _installed[node.Name] = Target;
        node.Install(Target.Config, ChangedTypeBinder.SetupFor(Target));
    }

    /// <summary>Starts a node with its release.</summary>
    public void Start(SimulatedNode node, SimulatedGroup group)
    {
        var release = ReleaseOf(node);
        group.Start(node.Name, _recorder.Watch(release.StateMachine), release.Effects ?? _settings.Effects);
    }

    // Akka.NET refuses a configuration as its own fallback.
    private static Config? Merge(Config? first, Config? second) =>
        first is null || second is null || ReferenceEquals(first, second) ? first ?? second : first.WithFallback(second);

    private SimulatedRelease ReleaseOf(SimulatedNode node) => _installed.GetValueOrDefault(node.Name, _first);
}

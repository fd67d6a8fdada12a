using Akka.Configuration;
using Akka.Smr.TestKit.StateMachines;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>The releases of a replicated actor, each with an unreplicated copy of its state machine.</summary>
internal sealed class ClusterReleases : NodeReleases
{
    private readonly SimulatedClusterSettings _settings;
    private readonly ExecutionRecorder _recorder;
    private readonly Dictionary<SimulatedRelease, InMemoryStateMachine> _references = new(ReferenceEqualityComparer.Instance);

    public ClusterReleases(SimulatedClusterSettings settings, ExecutionRecorder recorder)
        : base(new SimulatedRelease(settings.StateMachine!))
    {
        (_settings, _recorder) = (settings, recorder);

        // A state machine that cannot be created fails here, before the simulation starts.
        foreach (var release in settings.Releases.Prepend(Target))
            Check(release);
    }

    public override void Check(SimulatedRelease release)
    {
        if (!release.Regions.IsEmpty)
            throw new ArgumentException("A release of regions needs SimulatedCluster.RunRegions. Pass the Props of a state machine.");
        ReferenceOf(release);
    }

    public override bool HaveSameVersion(SimulatedRelease one, SimulatedRelease other) =>
        ReferenceOf(one).Version == ReferenceOf(other).Version;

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

    /// <summary>Starts a node with its release.</summary>
    public void Start(SimulatedNode node, SimulatedGroup group)
    {
        var release = ReleaseOf(node);
        group.Start(node.Name, _recorder.Watch(release.StateMachine), release.Effects ?? _settings.Effects);
    }

    // Akka.NET refuses a configuration as its own fallback.
    private static Config? Merge(Config? first, Config? second) =>
        first is null || second is null || ReferenceEquals(first, second) ? first ?? second : first.WithFallback(second);
}

namespace Akka.Smr.TestKit.Clusters;

/// <summary>Tracks the release that is installed on each node, and the release that the cluster is meant to run.</summary>
internal abstract class NodeReleases
{
    private readonly Dictionary<string, SimulatedRelease> _installed = new(StringComparer.Ordinal);
    private readonly SimulatedRelease _first;

    protected NodeReleases(SimulatedRelease first) => Target = _first = first;

    /// <summary>The release of the last deployment or rollback, whether or not it has reached all nodes.</summary>
    public SimulatedRelease Target { get; set; }

    /// <summary>Throws if this cluster cannot deploy a release.</summary>
    public abstract void Check(SimulatedRelease release);

    public abstract bool HaveSameVersion(SimulatedRelease one, SimulatedRelease other);

    public bool IsInstalled(SimulatedNode node) => ReferenceEquals(ReleaseOf(node), Target);

    /// <summary>Installs <see cref="Target"/> on a node, from its next start on.</summary>
    public void Install(SimulatedNode node)
    {
        _installed[node.Name] = Target;
        node.Install(Target.Config, ChangedTypeBinder.SetupFor(Target));
    }

    public SimulatedRelease ReleaseOf(SimulatedNode node) => _installed.GetValueOrDefault(node.Name, _first);
}

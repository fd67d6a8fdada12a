using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Smr.Runtime;

namespace Akka.Smr.Extensibility;

/// <summary>
/// Applies the options of Akka.Hosting that HOCON cannot express, just before a group starts. It returns the final settings, and whether
/// the node runs a replica; null leaves that to <see cref="PackageGroup"/>.
/// </summary>
internal delegate (GroupSettings Settings, bool? HasReplica) GroupPreparation(ExtendedActorSystem system, GroupSettings settings);

/// <summary>
/// The packages' groups that Akka.Hosting has configured. It is a setup because a group starts at its first use, which may precede the
/// host's start-up tasks.
/// </summary>
[ExtensionApi]
internal sealed class HostedGroups : Setup
{
    public Dictionary<(string Kind, string Name), GroupPreparation> Preparations { get; } = [];

    public static HostedGroups Of(ActorSystem system) => system.Settings.Setup.Get<HostedGroups>().GetOrElse(new HostedGroups());

    public IEnumerable<string> NamesOf(string kind) => Preparations.Keys.Where(key => key.Kind == kind).Select(static key => key.Name);
}

using System.Reflection;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Node.Validation;

/// <summary>Warns at the start if this node's Akka.NET lacks members that the plugin uses, or is a mix of releases.</summary>
internal static class AkkaVersionCheck
{
    // These are released together, and use each other's internals. Packages such as Akka.Hosting have versions of their own.
    private static readonly string[] ReleasedTogether =
    [
        "Akka", "Akka.Cluster", "Akka.Cluster.Metrics", "Akka.Cluster.Sharding", "Akka.Cluster.Tools", "Akka.Coordination",
        "Akka.DependencyInjection", "Akka.Discovery", "Akka.DistributedData", "Akka.DistributedData.LightningDB", "Akka.Persistence",
        "Akka.Persistence.Query", "Akka.Remote", "Akka.Serialization.Hyperion", "Akka.Streams",
    ];

    private static readonly Lazy<string?> OfLoadedPackages =
        new(static () => MixedVersions(AppDomain.CurrentDomain.GetAssemblies().Select(static assembly => assembly.GetName())));

    public static void Log(ActorSystem system, AkkaInternals internals)
    {
        if (OfLoadedPackages.Value is { } mixed)
            system.Log.Warning("{0}", mixed);
        foreach (var protection in internals.MissingProtections(system.Serialization))
        {
            system.Log.Warning(
                "Akka.NET {0} lacks an internal member that Akka.Smr uses, so a protection is off. {1} Upgrade Akka.Smr, or return to "
                + "the release of Akka.NET that its package names.",
                typeof(ActorSystem).Assembly.GetName().Version?.ToString(3),
                protection);
        }
    }

    /// <summary>Returns a warning that lists Akka.NET's packages by version; null if they have the same.</summary>
    public static string? MixedVersions(IEnumerable<AssemblyName> assemblies)
    {
        var versions = assemblies.Where(static assembly => ReleasedTogether.Contains(assembly.Name ?? ""))
            .GroupBy(static assembly => assembly.Version, static assembly => assembly.Name)
            .OrderByDescending(static packages => packages.Key)
            .Select(static packages => $"{packages.Key?.ToString(3)} ({string.Join(", ", packages.Order(StringComparer.Ordinal))})")
            .ToList();
        return versions.Count < 2
            ? null
            : $"The packages of Akka.NET have different versions: {string.Join(", ", versions)}. They use each other's internals, so a "
                + "mix can fail at any time. Reference the highest version of each in your project.";
    }
}

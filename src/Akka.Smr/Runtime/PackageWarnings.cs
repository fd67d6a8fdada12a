using System.Collections.Concurrent;
using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>The problems that packages report about their work for this node's replicas. They appear in the status. Thread-safe.</summary>
[ExtensionApi]
internal sealed class PackageWarnings : IExtension
{
    private readonly ConcurrentDictionary<(string Group, string Reporter), string> _warnings = new();

    public static PackageWarnings Of(ActorSystem system) => system.WithExtension<PackageWarnings, Provider>();

    /// <summary>Sets a reporter's warning, or clears it with null. Returns true if that is a change.</summary>
    public bool Set(string group, string reporter, string? warning)
    {
        if (_warnings.GetValueOrDefault((group, reporter)) == warning)
            return false;
        if (warning is null)
            return _warnings.TryRemove((group, reporter), out _);
        _warnings[(group, reporter)] = warning;
        return true;
    }

    /// <summary>Returns all warnings about a group; null if there is none.</summary>
    public string? About(string group)
    {
        var texts = _warnings.Where(one => one.Key.Group == group).Select(static one => one.Value).Order(StringComparer.Ordinal);
        return string.Join(' ', texts) is { Length: > 0 } text ? text : null;
    }

    private sealed class Provider : ExtensionIdProvider<PackageWarnings>
    {
        public override PackageWarnings CreateExtension(ExtendedActorSystem system) => new();
    }
}

using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;

namespace Akka.Smr.Runtime;

/// <summary>
/// The warnings of a node, by owner and kind. The status of each local replica shows those of its group, its region and the cluster.
/// Thread-safe.
/// </summary>
/// <remarks>
/// A kind is any name. Those in <see cref="WarningKinds"/> have their own property of <see cref="GroupStatus"/>. All others appear in
/// <see cref="GroupStatus.PackageWarning"/>, so a new warning needs only a call of <see cref="Set"/>.
/// </remarks>
[ExtensionApi]
internal sealed class NodeWarnings(ActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<(WarningOwner Owner, string Kind), Warning> _warnings = new();

    public static NodeWarnings Of(ActorSystem system) => PerSystem.Get(system, static system => new NodeWarnings(system));

    /// <summary>Sets a warning, or clears it with null. Returns true if that is a change.</summary>
    public bool Set(WarningOwner owner, string kind, string? text)
    {
        if (_warnings.GetValueOrDefault((owner, kind))?.Read() == text)
            return false;
        if (text is null)
            return _warnings.TryRemove((owner, kind), out _);
        _warnings[(owner, kind)] = new Warning(() => text, []);
        return true;
    }

    /// <summary>Sets the source of a warning that depends on the time.</summary>
    /// <param name="owner">The owner.</param>
    /// <param name="kind">The kind.</param>
    /// <param name="read">Returns the current text; null for none. It runs on the threads of the replicas.</param>
    /// <param name="except">The groups and regions that a warning of the cluster leaves out.</param>
    public void SetSource(WarningOwner owner, string kind, Func<string?> read, IReadOnlyList<string> except) =>
        _warnings[(owner, kind)] = new Warning(read, except);

    /// <summary>Clears the warnings of a kind, whatever their owner is.</summary>
    public void Clear(string kind)
    {
        foreach (var key in _warnings.Keys.Where(key => key.Kind == kind))
            _warnings.TryRemove(key, out _);
    }

    /// <summary>Returns a group's warning of a kind, or else its region's, or else the cluster's; null if there is none.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="region">The name of its region; empty if it has none.</param>
    public string? Find(string kind, string group, string region)
    {
        return Read(WarningOwner.Group(group)) ?? Read(WarningOwner.Region(region)) ?? Read(WarningOwner.Cluster);

        string? Read(WarningOwner owner) =>
            _warnings.TryGetValue((owner, kind), out var warning) && !warning.Except.Contains(region.Length > 0 ? region : group)
                ? warning.Read()
                : null;
    }

    /// <summary>Returns a group's warnings of all kinds that have no property of their own; null if there is none.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="region">The name of its region; empty if it has none.</param>
    public string? FindOthers(string group, string region)
    {
        var texts = _warnings.Select(static one => one.Key.Kind).Except(WarningKinds.WithProperty)
            .Select(kind => Find(kind, group, region)).OfType<string>().Order(StringComparer.Ordinal);
        return string.Join(' ', texts) is { Length: > 0 } text ? text : null;
    }

    /// <summary>Awaits an endless task. Applications seldom do, so its failure also goes to the log and the status.</summary>
    /// <param name="run">The task.</param>
    /// <param name="subject">The start of a sentence about the task, which is also the kind of its warning.</param>
    /// <param name="groups">Returns the groups whose status shows the failure.</param>
    /// <param name="cancellation">The task's token. Any other cancellation, such as a timeout in the user's code, is a failure.</param>
    /// <param name="remedy">Returns a further sentence about a failure.</param>
    public async Task ReportFailureOf(
        Task run, string subject, Func<IEnumerable<string>> groups, CancellationToken cancellation, Func<Exception, string>? remedy = null)
    {
        Clear(subject);
        try
        {
            await run.ConfigureAwait(false);
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested && CoordinatedShutdown.Get(system).ShutdownReason is null)
        {
            system.Log.Error(failure, "{0} has stopped: {1} {2}", subject, failure.Message, remedy?.Invoke(failure) ?? "");
            foreach (var group in groups())
                Set(WarningOwner.Group(group), subject, $"{subject} has stopped on this node. Its log has the cause.");
            throw;
        }
    }

    private sealed record Warning(Func<string?> Read, IReadOnlyList<string> Except);
}

/// <summary>The group, region or cluster that a warning is about. A group and a region may have the same name.</summary>
[ExtensionApi]
internal readonly record struct WarningOwner(string Name, bool IsRegion)
{
    /// <summary>All groups of the node.</summary>
    public static WarningOwner Cluster { get; } = Group("");

    /// <summary>One group, which may be a shard.</summary>
    public static WarningOwner Group(string name) => new(name, IsRegion: false);

    /// <summary>All groups of a region.</summary>
    public static WarningOwner Region(string name) => new(name, IsRegion: true);
}

/// <summary>The kinds of <see cref="NodeWarnings"/> that have their own property of <see cref="GroupStatus"/>.</summary>
internal static class WarningKinds
{
    public const string Restore = "restore";
    public const string Archive = "archive";
    public const string Backup = "backup";
    public const string PartialTransactions = "partial transactions";

    public static IReadOnlyList<string> WithProperty { get; } = [Restore, Archive, Backup, PartialTransactions];
}

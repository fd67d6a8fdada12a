using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;

namespace Akka.Smr.Runtime;

/// <summary>The problems that packages report about their work for this node's replicas. They appear in the status. Thread-safe.</summary>
[ExtensionApi]
internal sealed class PackageWarnings(ActorSystem system) : IExtension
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

    /// <summary>Clears a reporter's warnings about all groups.</summary>
    public void Clear(string reporter)
    {
        foreach (var key in _warnings.Keys.Where(key => key.Reporter == reporter))
            _warnings.TryRemove(key, out _);
    }

    /// <summary>Awaits an endless task. Applications seldom do, so its failure also goes to the log and the status.</summary>
    /// <param name="run">The task.</param>
    /// <param name="subject">The start of a sentence about the task, which is also its name as a reporter.</param>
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
                Set(group, subject, $"{subject} has stopped on this node. Its log has the cause.");
            throw;
        }
    }

    /// <summary>Returns all warnings about a group; null if there is none.</summary>
    public string? About(string group)
    {
        var texts = _warnings.Where(one => one.Key.Group == group).Select(static one => one.Value).Order(StringComparer.Ordinal);
        return string.Join(' ', texts) is { Length: > 0 } text ? text : null;
    }

    private sealed class Provider : ExtensionIdProvider<PackageWarnings>
    {
        public override PackageWarnings CreateExtension(ExtendedActorSystem system) => new(system);
    }
}

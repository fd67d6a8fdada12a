using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Event;

namespace Akka.Smr.Observability;

/// <summary>
/// Limits Akka.Remote's lines about an unreachable node to one warning or error, and one information, per interval. Akka.Remote logs every
/// connection attempt, and the replicas' heartbeats cause two attempts a second.
/// </summary>
/// <remarks>
/// Akka.NET's log filters cannot do this: they must be supplied when the actor system is created, and Akka.Hosting's logger ignores them.
/// This ref therefore takes over the loggers' subscriptions to those three levels, and forwards on the publisher's thread, which preserves
/// the order of lines. Other subscribers of the event stream are not affected.
/// </remarks>
internal sealed partial class UnreachableNodeLogLimiter : MinimalActorRef
{
    private const int MaxNodes = 1024;

    private readonly ConcurrentDictionary<(string Node, bool IsInfo), TimeSpan> _loggedAt = new();
    private readonly ConcurrentDictionary<Type, (LogLevel LogLevel, long Second)> _checked = new();
    private readonly ExtendedActorSystem _system;
    private readonly IActorRef[] _loggers;
    private readonly TimeSpan _interval;

    private UnreachableNodeLogLimiter(ExtendedActorSystem system, IActorRef[] loggers, TimeSpan interval)
    {
        (_system, _loggers, _interval) = (system, loggers, interval);
        Path = system.SystemGuardian.Path / "smr-log-limiter";
    }

    public override ActorPath Path { get; }

    public override IActorRefProvider Provider => _system.Provider;

    /// <summary>Installs the limiter in an actor system with remoting. Does nothing if the interval is zero.</summary>
    public static void Install(ExtendedActorSystem system, TimeSpan interval)
    {
        if (interval == TimeSpan.Zero || system.Settings.ProviderSelectionType is ProviderSelection.Local
            || system.SystemGuardian is not ActorRefWithCell guardian)
            return;
        IActorRef[] loggers = [.. guardian.Children.Where(static child => LoggerName().IsMatch(child.Path.Name))];
        if (loggers.Length == 0)
            return;
        var limiter = new UnreachableNodeLogLimiter(system, loggers, interval);
        foreach (var level in (Type[])[typeof(Info), typeof(Warning), typeof(Error)])
        {
            // In this order no line is lost. The limiter does not forward to a logger that is still subscribed.
            system.EventStream.Subscribe(limiter, level);
            foreach (var logger in loggers)
                system.EventStream.Unsubscribe(logger, level);
        }
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is not LogEvent line || line.LogLevel() < _system.EventStream.LogLevel || IsRepeated(line))
            return;
        var level = line switch { Error => typeof(Error), Warning => typeof(Warning), _ => typeof(Info) };
        var mayBeSubscribed = IsCheckDue(level);
        foreach (var logger in _loggers)
        {
            // A change of the log level subscribes the loggers again. Such a logger has already received this line.
            if (!mayBeSubscribed || !_system.EventStream.Unsubscribe(logger, level))
                logger.Tell(line, sender);
        }
    }

    /// <summary>
    /// Unsubscribing takes the event stream's lock and clears its cache, so it is tried only after a change of the log level, and once a
    /// second in case the level was set to its former value.
    /// </summary>
    private bool IsCheckDue(Type level)
    {
        var current = (_system.EventStream.LogLevel, Second: (long)_system.Scheduler.MonotonicClock.TotalSeconds);
        if (_checked.TryGetValue(level, out var last) && last == current)
            return false;
        if (last.LogLevel != current.LogLevel)
            _checked.Clear();
        _checked[level] = current;
        return true;
    }

    private bool IsRepeated(LogEvent line)
    {
        var isOfRemoting = line.LogSource.StartsWith("remoting", StringComparison.Ordinal)
            || line.LogSource.Contains("/system/endpointManager", StringComparison.Ordinal)
            || line.LogClass?.Namespace?.StartsWith("Akka.Remote", StringComparison.Ordinal) == true;
        if (!isOfRemoting || FailedAttempt().Match(TextOf(line)) is not { Success: true } attempt)
            return false;
        var key = (attempt.Groups["node"].Value.TrimEnd('.', ':', ']'), line is Info);
        var now = _system.Scheduler.MonotonicClock;
        if (_loggedAt.TryGetValue(key, out var last) && now - last < _interval)
            return true;
        if (_loggedAt.Count >= MaxNodes)
            _loggedAt.Clear();
        _loggedAt[key] = now;
        return false;
    }

    /// <summary>Renders a line without the application's formatter. Serilog's, for example, puts quotes around each value.</summary>
    private static string TextOf(LogEvent line) => line.Message is LogMessage message
        ? SemanticLogMessageFormatter.Instance.Format(message.Format, message.Parameters())
        : line.Message?.ToString() ?? "";

    [GeneratedRegex(@"^log\d+-")]
    private static partial Regex LoggerName();

    [GeneratedRegex(
        @"(unreachable remote address \[|Association with remote system |AssociationError .*? -> |Removing receive buffers for .*?->)"
        + @"\[?(?<node>akka[.\w]*://[^\s;,]+)")]
    private static partial Regex FailedAttempt();
}

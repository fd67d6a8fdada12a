using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Event;
using Akka.Remote.Sockets.Tls;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Observability;

/// <summary>
/// The audit log of one node, which all its ports share. Any client can cause refusals, so their rate is limited, and the others are
/// counted. Thread-safe.
/// </summary>
[ExtensionApi]
internal sealed class AuditTrail : IExtension
{
    public const string Category = "Akka.Smr.Audit";

    // The limit for each address keeps one client from hiding the refusals of the others.
    public const int RefusalsPerAddress = 10;
    public const int RefusalsPerWindow = 100;

    private const int MaxLineLength = 2048;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly Action<TimeSpan, Action> _schedule;
    private readonly Dictionary<string, (int Logged, long Omitted)> _refusals = new(StringComparer.Ordinal);
    private int _logged;
    private long _omitted;

    /// <param name="write">See <see cref="Write"/>.</param>
    /// <param name="schedule">Runs an action after a delay.</param>
    public AuditTrail(Action<LogLevel, string> write, Action<TimeSpan, Action> schedule) => (Write, _schedule) = (write, schedule);

    /// <summary>Writes a line. It is Akka's log, unless a host has a log with categories.</summary>
    public Action<LogLevel, string> Write { get; set; }

    public static AuditTrail Of(ActorSystem system) => PerSystem.Get(system, Create);

    /// <summary>Describes a caller by its certificate.</summary>
    public static string CallerOf(X509Certificate? certificate) => certificate is null ? "anonymous" : $"certificate {certificate.Subject}";

    /// <summary>Logs an action of an admitted caller. These lines are never omitted.</summary>
    public void Record(string line, LogLevel level = LogLevel.InfoLevel) =>
        Write(level, Identifiers.OnOneLine(line.Length > MaxLineLength ? line[..MaxLineLength] : line));

    /// <summary>Logs a refusal, unless the limit is reached.</summary>
    /// <param name="caller">The caller's credentials.</param>
    /// <param name="address">Its IP address.</param>
    /// <param name="action">The request, and the reason if there are several.</param>
    public void Refuse(string caller, string address, string action)
    {
        if (CountRefusal(address))
            Record($"{caller} at {address} was denied {action}", LogLevel.WarningLevel);
    }

    /// <summary>Counts a refusal. Returns true if it is to be logged.</summary>
    public bool CountRefusal(string address)
    {
        lock (_refusals)
        {
            if (_logged == 0)
                _schedule(Window, EndWindow);
            var (logged, omitted) = _refusals.GetValueOrDefault(address);
            if (logged < RefusalsPerAddress && _logged < RefusalsPerWindow)
            {
                _refusals[address] = (logged + 1, omitted);
                _logged++;
                return true;
            }

            _omitted++;
            if (logged > 0)
                _refusals[address] = (logged, omitted + 1);
            return false;
        }
    }

    private void EndWindow()
    {
        lock (_refusals)
        {
            var sources = _refusals.Where(static one => one.Value.Omitted > 0).OrderByDescending(static one => one.Value.Omitted)
                .Select(static one => $" {one.Value.Omitted} at {one.Key}.");
            var line = $"{_omitted} further refusals within {Window.TotalSeconds} s were not logged.{string.Concat(sources)}";
            if (_omitted > 0)
                Record(line, LogLevel.WarningLevel);
            _refusals.Clear();
            (_logged, _omitted) = (0, 0);
        }
    }

    private static AuditTrail Create(ExtendedActorSystem system)
    {
        var (log, clock) = (Logging.GetLogger(system, Category), new TaskClock(system));
        var trail = new AuditTrail((level, line) => log.Log(level, null, "{0}", line), (delay, action) => _ = RunAfter(delay, action));
        RefusedPeers.Of(system).Report =
            (certificate, address) => trail.Refuse(CallerOf(certificate), address, "the peer port: it needs a trusted certificate");
        return trail;

        async Task RunAfter(TimeSpan delay, Action action)
        {
            await clock.Delay(delay).ConfigureAwait(false);
            action();
        }
    }
}

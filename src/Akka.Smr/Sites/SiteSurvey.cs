using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;

namespace Akka.Smr.Sites;

/// <summary>To the site actor: repeat a request to several nodes until each has answered, or the time is up.</summary>
/// <param name="Message">The request.</param>
/// <param name="Addresses">The nodes to ask.</param>
/// <param name="Caller">Receives the reports, in the order of the addresses.</param>
internal sealed record SiteSurveyRequest(SiteRequest Message, IReadOnlyList<string> Addresses, RequestCompletion Caller) : ILocalMessage
{
    /// <summary>The time to wait before the first request.</summary>
    public TimeSpan Delay { get; init; }
}

/// <summary>Executes one <see cref="SiteSurveyRequest"/>.</summary>
internal sealed class SiteSurvey(SiteSurveyRequest request, SiteSettings settings)
    : Survey<string>(request.Caller, RetryInterval(request, settings), TimeoutOf(request, settings), request.Delay)
{
    private readonly Dictionary<string, (SiteReport Report, TimeSpan At)> _reports = new(StringComparer.Ordinal);

    protected override IEnumerable<string> Awaited => request.Addresses.Where(address => !_reports.ContainsKey(address));

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static Props Props(SiteSurveyRequest request, SiteSettings settings) =>
        Actor.Props.Create(() => new SiteSurvey(request, settings));

    protected override void Ask(string node) => SiteActor.At(Context.System, node).Tell(request.Message, Self);

    protected override void OnReply(object message)
    {
        if (message is SiteReport report && request.Addresses.Contains(report.Address))
            _reports.TryAdd(report.Address, (report, Now));
    }

    protected override object Conclude() => request.Addresses.Where(_reports.ContainsKey).Select(Aged).ToList();

    /// <summary>A cut may have to wait for one that is in progress.</summary>
    private static TimeSpan TimeoutOf(SiteSurveyRequest request, SiteSettings settings) =>
        request.Message.Step == SiteStep.TakeCut ? 2 * settings.Timeout : settings.Timeout;

    /// <summary>A request for a cut is sent once, because each copy would pause the primary again.</summary>
    private static TimeSpan RetryInterval(SiteSurveyRequest request, SiteSettings settings) =>
        request.Message.Step == SiteStep.TakeCut ? 3 * settings.Timeout : settings.Timeout / 3;

    /// <summary>Adds the time for which the survey has waited for other nodes to the lags in a node's report.</summary>
    private SiteReport Aged(string address)
    {
        var (report, at) = _reports[address];
        return report with { Replicas = [.. report.Replicas.Select(replica => replica with { CurrentAt = replica.CurrentAt + Now - at })] };
    }
}

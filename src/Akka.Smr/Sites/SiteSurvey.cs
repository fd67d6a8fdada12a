using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;

namespace Akka.Smr.Sites;

/// <summary>To the site actor: repeat a request to several nodes until each has answered, for at most <c>site.timeout</c>.</summary>
/// <param name="Message">The request.</param>
/// <param name="Addresses">The nodes to ask.</param>
/// <param name="Caller">Receives the reports, in the order of the addresses.</param>
internal sealed record SiteSurveyRequest(SiteRequest Message, IReadOnlyList<string> Addresses, RequestCompletion Caller) : ILocalMessage
{
    /// <summary>The time to wait before the first request.</summary>
    public TimeSpan Delay { get; init; }
}

/// <summary>Executes one <see cref="SiteSurveyRequest"/>.</summary>
internal sealed class SiteSurvey(SiteSurveyRequest request, SiteSettings settings) : TimerActor
{
    private readonly Dictionary<string, (SiteReport Report, TimeSpan At)> _reports = new(StringComparer.Ordinal);

    private enum Signal
    {
        Send,
        Deadline,
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static Props Props(SiteSurveyRequest request, SiteSettings settings) =>
        Actor.Props.Create(() => new SiteSurvey(request, settings));

    protected override void PreStart()
    {
        Timers.StartSingleTimer(Signal.Deadline, request.Delay + settings.Timeout);
        if (request.Delay > TimeSpan.Zero)
            Timers.StartSingleTimer(Signal.Send, request.Delay);
        else
            OnReceive(Signal.Send);
    }

    protected override void OnReceive(object message)
    {
        if (message is SiteReport report && request.Addresses.Contains(report.Address))
            _reports.TryAdd(report.Address, (report, Now));
        if (message is Signal.Send)
        {
            foreach (var address in request.Addresses.Where(address => !_reports.ContainsKey(address)))
                SitePeers.At(Context.System, address).Tell(request.Message, Self);
            Timers.StartSingleTimer(Signal.Send, settings.Timeout / 3);
        }

        if (message is not Signal.Deadline && !request.Addresses.All(_reports.ContainsKey))
            return;
        Context.Stop(Self);
        request.Caller.Answer(Results.Done(request.Addresses.Where(_reports.ContainsKey).Select(Aged).ToList(), default));
    }

    /// <summary>Adds the time for which the survey has waited for other nodes to the lags in a node's report.</summary>
    private SiteReport Aged(string address)
    {
        var (report, at) = _reports[address];
        return report with { Replicas = [.. report.Replicas.Select(replica => replica with { CurrentAt = replica.CurrentAt + Now - at })] };
    }
}

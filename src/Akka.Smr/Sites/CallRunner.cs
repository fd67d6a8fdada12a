using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Sites.Core;
using Akka.Smr.Sites.Leases;

namespace Akka.Smr.Sites;

/// <summary>To the site actor: a call's input. The caller receives the <see cref="SiteEffect.Proceed"/> that follows from it.</summary>
internal sealed record CallStep(SiteInput Input, RequestCompletion Caller) : ILocalMessage;

/// <summary>
/// Does the work that the <see cref="SiteNode"/> orders for one operator's call, and decides nothing. It runs outside the site actor, so
/// the operator's code never blocks that actor.
/// </summary>
internal sealed class CallRunner(SiteCalls calls, long id)
{
    private readonly GroupTakeover _groups = new(calls);
    private readonly SiteLease _lease = calls.Site.Lease!;
    private ThirdSiteProxy? _thirdSite;

    public async Task<T> Run<T>(SiteCommand command)
    {
        try
        {
            for (SiteInput input = new SiteInput.Called(id, command); ;)
            {
                var next = await calls.Ask<SiteEffect.Proceed>(caller => new CallStep(input, caller)).ConfigureAwait(false);
                foreach (var step in next.Progress)
                    calls.Progress?.Report(step);
                if (next.Work is CallWork.Succeed success)
                    return (T)success.Result!;
                input = new SiteInput.WorkDone(id, await Do(next.Work).ConfigureAwait(false));
            }
        }
        finally
        {
            calls.Actor.Tell(new SiteInput.Abandoned(id), ActorRefs.NoSender);
        }
    }

    private async Task<object?> Do(CallWork work)
    {
        switch (work)
        {
            case CallWork.Survey survey:
                return await calls.Survey(survey.Request, survey.Addresses, survey.Delay).ConfigureAwait(false);
            case CallWork.AskThirdSite ask:
                return await Ask(ask).ConfigureAwait(false);
            case CallWork.Wait wait:
                await Wait(wait.Time).ConfigureAwait(false);
                return null;
            case CallWork.Found found:
                await _groups.Found(found).ConfigureAwait(false);
                return null;
            case CallWork.Move move:
                return await _groups.Move(move).ConfigureAwait(false);
            case CallWork.Adopt adopt:
                await _groups.Adopt(adopt).ConfigureAwait(false);
                return null;
            case CallWork.ReadForks read:
                return await _groups.ReadForks(read).ConfigureAwait(false);
            default:
                return await Task.FromException<object?>(((CallWork.Fail)work).Failure).ConfigureAwait(false);
        }
    }

    private async Task<LeaseAnswer> Ask(CallWork.AskThirdSite ask)
    {
        if (_thirdSite?.Terms.Version != ask.Terms.Version)
            _thirdSite = _lease.ThirdSite;
        if (_thirdSite?.Terms.Version != ask.Terms.Version)
            return new LeaseAnswer(null, "The lease's terms have changed during the call.");
        var client = new SmrClient(ask.Terms.Group, _thirdSite.Proxy, calls.System);
        var result = ask.Claim is { } claim
            ? await client.Execute<LeaseState>(ProxyApi.Idempotent(claim), calls.CancellationToken).ConfigureAwait(false)
            : await client.Query<LeaseState>(new GetLeaseState(), ReadConsistency.Linearizable, calls.CancellationToken)
                .ConfigureAwait(false);
        calls.CancellationToken.ThrowIfCancellationRequested();
        return result.Value is { } state ? new LeaseAnswer(state) : new LeaseAnswer(null, LeaseFence.Unreachable(ask.Terms, result));
    }

    private async Task Wait(TimeSpan time)
    {
        for (var end = _lease.Now.Monotonic + time; end - _lease.Now.Monotonic is { Ticks: > 0 } left;)
        {
            var elapsed = new TaskCompletionSource(Continuations.In(calls.System));
            DedicatedThreadScheduler.Of(calls.System).Advanced.ScheduleOnce(left, () => elapsed.TrySetResult());
            await elapsed.Task.WaitAsync(calls.CancellationToken).ConfigureAwait(false);
        }
    }
}

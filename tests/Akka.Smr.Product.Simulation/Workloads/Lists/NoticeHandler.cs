using Akka.Smr.StateMachines;

namespace Akka.Smr.Product.Simulation.Workloads.Lists;

/// <summary>The message of an ordered effect.</summary>
/// <param name="Value">The first value of the command.</param>
/// <param name="Earlier">The last values of the list before that command.</param>
internal sealed record Notice(int Value, Numbers Earlier)
{
    public static Notice Of(Append append, IEnumerable<int> list) => new(append.Values[0], Numbers.Of(list.TakeLast(20)));
}

/// <summary>Posts a notice after a delay, and returns no command. Some attempts fail, and none is given up.</summary>
internal sealed class NoticeHandler(ClientPool clients, Host host) : IEffectHandler<Notice>
{
    public static void SetLimits(EffectLimits limits)
    {
        limits.MaxAttempts = 1000;
        limits.MaxRetryInterval = TimeSpan.FromMilliseconds(500);
    }

    public async Task<object?> Handle(Notice effect, EffectCall call, CancellationToken cancellationToken)
    {
        if (host.IsClone)
            await new TaskCompletionSource().Task.ConfigureAwait(false);
        clients.Notices.OnAttempt(effect.Value, effect.Earlier.ToArray());
        if (!clients.IsStopped)
            await clients.DelayUpTo(effect.Value % 5 == 0 ? 1500 : 50).ConfigureAwait(false);
        if (!clients.IsStopped && clients.Random.Chance(0.2))
            throw new IOException("The connection was reset.");
        clients.Notices.OnSuccess(effect.Value);
        return null;
    }
}

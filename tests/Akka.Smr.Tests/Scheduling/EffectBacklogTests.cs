using Akka.Smr.Replicas.Effects;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Scheduling;

/// <summary>Tests the rules that choose the next effect.</summary>
public sealed class EffectBacklogTests
{
    private static readonly EffectQueueKey Mails = new(typeof(string), Partner: null, Limit: null);
    private static readonly EffectQueueKey Charges = new(typeof(decimal), Partner: null, Limit: null);

    private readonly EffectBacklog _backlog = new();
    private TimeSpan _now;
    private int _lastIndex;

    [Fact]
    public void Full_queue_of_one_type_delays_no_other_type()
    {
        Add(Mails, count: 100);
        Assert.Equal(16, Start().Count);

        Assert.Equal(Add(Charges), Start());
    }

    [Fact]
    public void Slow_attempts_make_room_up_to_64_in_all()
    {
        var mails = Add(Mails, count: 100);
        Assert.Equal(mails[..16], Start());
        Assert.Empty(Start(afterSeconds: 9));

        Assert.Equal([16, 16, 16, 0], new[] { 1, 10, 10, 10 }.Select(seconds => Start(seconds).Count).ToList());
        EffectBacklog.EndAttempt(mails[0]);
        Assert.Equal([mails[64]], Start());
    }

    [Fact]
    public void Limit_of_the_user_also_counts_slow_attempts()
    {
        var mails = Add(Mails with { Limit = 70 }, count: 100);
        Assert.Equal(70, Start().Count);
        Assert.Empty(Start(afterSeconds: 3600));

        _backlog.Remove(mails[3]);
        Assert.Equal([mails[70]], Start());
    }

    [Fact]
    public void Results_that_wait_for_the_log_hold_back_only_their_own_queue()
    {
        var mails = Add(Mails with { Limit = 256 }, count: 1000);
        foreach (var mail in Start())
        {
            EffectBacklog.EndAttempt(mail);
            EffectBacklog.SetProposed(mail, isProposed: true);
        }

        Assert.Equal(Add(Charges), Start());
        _backlog.Remove(mails[0]);
        Assert.Equal(mails[256..512], Start());
    }

    [Fact]
    public void Retried_effect_waits_after_those_that_are_ready()
    {
        var mails = Add(Mails with { Limit = 1 }, count: 2);
        Start();
        EffectBacklog.EndAttempt(mails[0]);
        EffectBacklog.Retry(mails[0]);

        Assert.Equal([mails[1]], Start());
    }

    [Fact]
    public void Ordered_effect_starts_when_its_predecessors_of_any_type_have_ended()
    {
        var first = Add(Mails, order: "a")[0];
        var later = Add(Charges, count: 3, order: "a");
        List<EffectExecution> independent = [.. Add(Mails, order: "b"), .. Add(Mails)];
        Assert.Equal([first, .. independent], Start());

        EffectBacklog.EndAttempt(first);
        _backlog.Remove(later[0]);
        Assert.Empty(Start());

        _backlog.Remove(first);
        Assert.Equal([later[1]], Start());
    }

    [Fact]
    public void Ordered_effect_without_a_worker_holds_back_its_successor()
    {
        var unhandled = Add(queue: null, order: "a")[0];
        var successor = Add(Mails, order: "a");
        Assert.Empty(Start());

        _backlog.Remove(unhandled);
        Assert.Equal(successor, Start());
    }

    [Fact]
    public void Effect_is_delayed_from_a_minute_after_its_arrival_until_its_first_attempt()
    {
        var mails = Add(Mails, count: 2, order: "a");
        Start();
        Assert.Null(_backlog.FindDelayed(TimeSpan.FromSeconds(59)));
        Assert.Same(mails[1], _backlog.FindDelayed(TimeSpan.FromSeconds(60)));

        _backlog.Remove(mails[0]);
        Start();
        Assert.Null(_backlog.FindDelayed(TimeSpan.FromHours(1)));
        Assert.False(_backlog.HasWaiting);
    }

    [Fact]
    public void Number_in_the_settings_is_shared_by_the_types_without_a_limit()
    {
        var route = new EffectRoute(typeof(Guid), static (_, _) => Task.FromResult<object?>(null)) { Limits = { MaxConcurrent = 4 } };
        var options = new EffectOptions { MaxConcurrent = 4 };

        Assert.Equal(QueueOf(typeof(string), options), QueueOf(typeof(decimal), options));
        Assert.NotEqual(QueueOf(typeof(string), options), QueueOf(typeof(Guid), options, route));
        Assert.NotEqual(QueueOf(typeof(string), new EffectOptions()), QueueOf(typeof(decimal), new EffectOptions()));

        static EffectQueueKey QueueOf(Type type, EffectOptions options, EffectRoute? route = null) =>
            new EffectPolicy(type, options, Attempt: null, route).QueueOf(message: null);
    }

    [Fact]
    public void Invalid_limit_and_second_handler_are_refused()
    {
        Func<string, EffectCall, CancellationToken, Task<object?>> handle = static (_, _, _) => Task.FromResult<object?>(null);

        var limit = Assert.Throws<ArgumentOutOfRangeException>(() => new EffectHandlers().Add(handle, limits => limits.MaxConcurrent = 0));
        Assert.Contains("MaxConcurrent must be between 1 and 10000, but was 0", limit.Message, StringComparison.Ordinal);
        var second = Assert.Throws<ArgumentException>(() => new EffectHandlers().Add(handle).Add(handle));
        Assert.Contains("System.String has two handlers", second.Message, StringComparison.Ordinal);
    }

    private List<EffectExecution> Add(EffectQueueKey? queue, int count = 1, string? order = null)
    {
        var effects = Enumerable.Range(0, count).Select(_ => new EffectExecution(new(new WorkId(++_lastIndex, 1), default))).ToList();
        effects.ForEach(effect => _backlog.Add(effect, queue, order, _now));
        return effects;
    }

    private List<EffectExecution> Start(int afterSeconds = 0)
    {
        _now += TimeSpan.FromSeconds(afterSeconds);
        List<EffectExecution> started = [];
        while (_backlog.StartAttempt(_now) is { } effect)
            started.Add(effect);
        return started;
    }
}

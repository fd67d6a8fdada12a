using Akka.Event;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>The jump of the store's revision after a recovery or a restore.</summary>
[Hazard(94)]
public sealed class SuccessionTests
{
    private readonly UnreplicatedStore _store = new();

    [Theory]
    [InlineData(0, 5000)]
    [InlineData(4000, 5000)]
    [InlineData(6000, 6000)]
    public void Revision_continues_from_the_higher_of_the_clock_and_the_setting(long setting, long expected)
    {
        Continue(clock: 5000, setting);

        Assert.Equal(expected + 1, _store.Put("a"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(9000)]
    public void Store_that_is_ahead_of_the_clock_and_the_setting_refuses_to_continue(long setting)
    {
        Continue(clock: 5000, setting: 9000);

        var refused = Assert.Throws<InvalidOperationException>(() => Continue(clock: 6000, setting));

        Assert.Contains("has already reached 9000", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(5000, 0)]
    [InlineData(5000, 1)]
    [InlineData(5119, 2)]
    [InlineData(5120, 2)]
    public void Snapshot_keeps_the_keys_as_of_the_revision_of_the_jump(long clock, int changes)
    {
        _store.Put("a", "before");
        Continue(clock, setting: 0);
        for (var change = 1; change <= changes; change++)
            _store.Put("a", $"{change}");
        var (keys, history) = (_store.Read("a"), _store.Changes(after: clock));

        _store.Restore();

        Assert.Equal(["a=before"], _store.Read("a", revision: clock));
        Assert.Equal(keys, _store.Read("a"));
        Assert.Equal(history, _store.Changes(after: clock));
        Assert.Equal(clock, _store.Execute<Changes>(new ReadChanges { AfterRevision = 2 }).CompactRevision);
    }

    private void Continue(long clock, long setting) => _store.State = StoreSuccession.Continue(
        _store.State, StoreSuccession.NextRevision(_store.State, clock, setting, NoLogger.Instance), now: 0);
}

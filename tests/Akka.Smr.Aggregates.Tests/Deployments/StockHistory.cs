using System.Globalization;
using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Deployments;

/// <summary>Checks the stored events of one aggregate against each other, and against everything that its clients were told.</summary>
internal sealed partial class StockHistory
{
    // Element i is the state after i events, and for an event that ends the aggregate the state that its reply saw.
    private readonly List<StockPosition> _states = [new(0, 0)];
    private readonly List<StockPosition> _replies = [new(0, 0)];

    // The numbers of the first and last event of each booking, from 1.
    private readonly Dictionary<string, (int First, int Last)> _bookings = [];
    private readonly HashSet<string> _pendingWork = [];

    /// <summary>Reads the events. Each must have been decided on the state after all earlier ones.</summary>
    public StockHistory(IEnumerable<AggregateEvent> events)
    {
        var sequence = 0;
        foreach (var stored in events)
        {
            var (booked, number, before) = (BookingOf(stored), _states.Count, _states[^1]);
            Assert.True(booked.ChainBefore == before.Chain, $"{booked} of {stored.AggregateId} was decided on a state that never existed.");
            Assert.Equal(++sequence, stored.Sequence);
            Assert.Equal(booked.Kind == BookingKind.Ends, stored.IsLast);
            if (_bookings.TryAdd(booked.Id, (number, number)))
                TrackWork(booked);
            else if (booked.Kind == BookingKind.Large && _bookings[booked.Id] is var (first, last) && last == number - 1)
                _bookings[booked.Id] = (first, number);
            else
                Assert.Fail($"{booked} took effect twice.");

            _replies.Add(new StockPosition(booked.Extend(before.Chain), before.Balance + booked.Amount));
            _states.Add(stored.IsLast ? _states[0] : _replies[^1]);
            sequence = stored.IsLast ? 0 : sequence;
        }
    }

    public StockPosition Final => _states[^1];

    /// <summary>The bookings whose timers or effects have not completed.</summary>
    public IReadOnlyCollection<string> PendingWork => _pendingWork;

    public static Booked BookingOf(AggregateEvent stored) => stored.Event is Rebooked rebooked ? rebooked.Booking : (Booked)stored.Event;

    /// <summary>Checks that the calls are linearizable, including refusals, and that the commands of one sender keep their order.</summary>
    /// <param name="calls">The calls in the order of their invocation.</param>
    public void Check(IReadOnlyList<StockCall> calls)
    {
        // The number of events that had taken effect when each call did.
        Dictionary<StockCall, int> positions = [];
        foreach (var call in calls)
        {
            Assert.True(call.Results.Count <= 1, $"A retry got another result: {call}");
            var earliest = positions
                .Where(other => other.Key.ReturnedAt < call.InvokedAt)
                .Select(static other => other.Value).DefaultIfEmpty().Max();
            if (PositionOf(call, earliest, "a call that had returned") is not { } position)
                continue;
            foreach (var other in call.Predecessors.Where(one => call.IsUndisturbed && one.IsUndisturbed && positions.ContainsKey(one)))
            {
                earliest = Math.Max(earliest, positions[other]);
                position = PositionOf(call, earliest, $"its sender's {other}")!.Value;
            }

            positions.Add(call, position);
        }
    }

    [GeneratedRegex(@"refused at (-?\d+)\.")]
    private static partial Regex Refusal();

    private int? PositionOf(StockCall call, int earliest, string predecessor)
    {
        var result = call.Results.SingleOrDefault();
        if (call.Booking is { } booking && _bookings.TryGetValue(booking.Id, out var events))
        {
            Assert.True(result is null || result.Equals(_replies[events.Last]), $"{call}, but its events give {_replies[events.Last]}.");
            Assert.False(call is { Message: not SmrCommand, Error: SmrRejectedException }, $"{call}, but it took effect.");
            Assert.True(events.Last - events.First == (booking.Kind == BookingKind.Large ? 8 : 0), $"{call}, but some events are missing.");
            Assert.True(events.First > earliest, $"{call}, but it took effect before {predecessor}.");
            return events.Last;
        }

        Assert.False(call.Booking is not null && result is StockPosition, $"{call}, but its events are lost.");
        if (result is null || (result is string text && IsFailureWithoutHandlerResult(call, text)))
            return null;
        var refusal = Refusal().Match(result as string ?? "");
        Assert.True(result is StockPosition || refusal.Success, $"Unexpected failure: {call}");
        var chain = result is StockPosition read ? read.Chain : long.Parse(refusal.Groups[1].Value, CultureInfo.InvariantCulture);
        Assert.True(_states.Exists(state => state.Chain == chain), $"{call}, which is a state that never existed.");
        var position = _states.FindIndex(earliest, state => state.Chain == chain);
        Assert.True(position >= 0, $"{call}, which is the state before {predecessor}.");
        return position;
    }

    private static bool IsFailureWithoutHandlerResult(StockCall call, string text) =>
        (call.Message is SmrCommand command ? command.Message : call.Message) is BookAsync
        && (text.Contains("did not complete within", StringComparison.Ordinal)
            || text.Contains("ReplicateDecisions", StringComparison.Ordinal));

    private void TrackWork(Booked booked)
    {
        if (booked.Target is { } target)
            Assert.True(_pendingWork.Remove(target), $"{booked} completes or cancels work that is not pending.");
        if (booked.Kind is BookingKind.StartsTimer or BookingKind.StartsEffect)
            _pendingWork.Add(booked.Id);
        if (booked.Kind is BookingKind.Ends)
            _pendingWork.Clear();
    }
}

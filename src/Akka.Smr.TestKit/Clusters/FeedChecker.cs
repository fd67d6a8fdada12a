using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.TestKit.StateMachines;
using Akka.Smr.Values.Canonical;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// Checks that readers received exactly the events that the unreplicated state machine published: each once, in order and unchanged. Also
/// checks that every replica has all retained events, whatever happened to its disk.
/// </summary>
internal sealed class FeedChecker(ClusterParts parts, InMemoryStateMachine reference)
{
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly List<byte[]> _published = reference.Published();

    /// <summary>Throws for the first event that is missing or differs.</summary>
    public void Check()
    {
        if (_published.Count == 0)
            return;
        foreach (var reader in parts.Readers)
            Check(reader);
        foreach (var member in parts.Group.Members)
            CheckReplica(member);
    }

    private void Check(ClusterReader reader)
    {
        Await(() => reader.Last >= _published.Count, () => $"{reader.Name} is stuck at event {reader.Last} of {_published.Count}");
        var last = 0L;
        foreach (var (sequence, read) in reader.Read)
        {
            if (read is null ? sequence <= last : sequence != last + 1)
                throw new SimulationException($"{reader.Name} received event {sequence} out of order, after event {last}.");
            if (read is not null)
                Compare(reader.Name, sequence, read);
            last = sequence;
        }
    }

    private void CheckReplica(string member)
    {
        var after = ReadEvents.FromOldest;
        while (after < _published.Count)
        {
            EventsPage? page = null;
            Await(() => (page = Ask(member, after)).Kind != EventsAnswer.NotHere, () =>
                $"{member} did not obtain the events after {after} in time");
            if (page!.Kind == EventsAnswer.Trimmed || page.Events.IsEmpty || (after != ReadEvents.FromOldest && page.First != after + 1))
                throw new SimulationException(
                    $"{member} was asked for the events after {after}, but returned {page.Kind} starting at {page.First}.");
            var rest = page.Events;
            after = page.First - 1;
            for (var before = rest; EventBytes.TryRead(ref rest, out _, out _); before = rest)
                Compare(member, ++after, before.Span[..^rest.Length]);
        }
    }

    private EventsPage Ask(string member, long after) =>
        parts.World.RunUntil(
            parts.Group.Replica(member).Ask<EventsPage>(new ReadEvents(1, after, TimeSpan.Zero)), NodeParts.DefaultTimeout);

    private void Compare(string source, long sequence, ReadOnlySpan<byte> read)
    {
        if (sequence > _published.Count || !AreEqual(read, _published[(int)sequence - 1]))
            throw new SimulationException(
                $"event {sequence} from {source} differs from the one that an unreplicated {reference.Name} published. {parts.Hint}");
    }

    private bool AreEqual(ReadOnlySpan<byte> read, byte[] published) =>
        EventBytes.Compared(read).SequenceEqual(EventBytes.Compared(published)) || Sorted(read.ToArray()) == Sorted(published);

    // Replicas may have written a set or dictionary in different orders.
    private (long UtcTicks, string Payload) Sorted(ReadOnlyMemory<byte> one)
    {
        EventBytes.TryRead(ref one, out var utcTicks, out var payload);
        return (utcTicks, Convert.ToHexString(SortedForm.OfStored(reference.System.Serialization, payload).Span));
    }

    private void Await(Func<bool> condition, Func<string> failureMessage)
    {
        for (var deadline = parts.World.Now + CheckTimeout; !condition(); parts.World.RunFor(PollInterval))
        {
            if (parts.World.Now > deadline)
                throw new SimulationException($"{failureMessage()}.");
        }
    }
}

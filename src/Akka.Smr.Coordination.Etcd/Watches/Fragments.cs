using Akka.Smr.Coordination.Etcd.Protos;

namespace Akka.Smr.Coordination.Etcd.Watches;

/// <summary>Splits a watch response into fragments, for clients that reassemble them.</summary>
internal static class Fragments
{
    /// <summary>
    /// Splits a response. Each fragment has at least one event, and is otherwise within the size limit. All but the last are marked as
    /// fragments.
    /// </summary>
    public static IEnumerable<WatchResponse> Of(WatchResponse whole, int maxBytes)
    {
        if (whole.Events.Count < 2 || whole.CalculateSize() <= maxBytes)
        {
            yield return whole;
            yield break;
        }

        var part = new WatchResponse { Header = whole.Header, WatchId = whole.WatchId };
        var head = part.CalculateSize();
        var size = head;
        foreach (var change in whole.Events)
        {
            // The encoding overhead of an event in a response is at most six bytes.
            var more = change.CalculateSize() + 6;
            if (part.Events.Count > 0 && size + more > maxBytes)
            {
                part.Fragment = true;
                yield return part;
                part = new WatchResponse { Header = whole.Header, WatchId = whole.WatchId };
                size = head;
            }

            part.Events.Add(change);
            size += more;
        }

        yield return part;
    }
}

using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>Serves the events that a group has published.</summary>
internal static class GroupEvents
{
    public static async Task<IResult> Serve(SmrClient client, HttpContext http)
    {
        var query = EventsQuery.Of(http.Request);
        var after = query.After is { } text ? QueryValues.Count(text, "after") : (long?)null;
        var feed = await client.FeedRange(query.Last, http.RequestAborted).ConfigureAwait(false);
        if (after > feed.Last)
            throw new BadRequestException($"after is {after}, but the last event of the group \"{client.Group}\" is {feed.Last}");
        return new EventLines(token => Read(client, after ?? feed.After, query.Follow ? long.MaxValue : feed.Last, token));
    }

    private static async IAsyncEnumerable<EventLine> Read(
        SmrClient client, long after, long last, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (after < last)
        {
            foreach (var published in await client.ReadEvents(after, cancellationToken).ConfigureAwait(false))
            {
                after = published.Sequence;
                if (after <= last)
                    yield return EventLine.Of(after, published.PublishedAt, published.Event);
            }
        }
    }
}

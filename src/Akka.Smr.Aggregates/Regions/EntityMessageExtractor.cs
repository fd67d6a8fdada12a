using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Reads from a message which aggregate it is for, and makes of it what the aggregate's shard is told. As in Cluster.Sharding an envelope says so by
/// itself, and the user's extractor is asked about everything else.
/// </summary>
internal sealed class EntityMessageExtractor(IMessageExtractor? extractor)
{
    /// <summary>Reads a message.</summary>
    /// <param name="message">What a user has told the region.</param>
    /// <param name="id">The aggregate's; empty if the message names none.</param>
    /// <returns>What its shard is told; null if there is nothing to tell.</returns>
    /// <exception cref="Exception">Whatever the user's extractor throws.</exception>
    public object? Read(object message, out string id)
    {
        var (found, content) = Extract(message);
        if (found.Length == 0 && Inside(message) is { } inside)
        {
            // The envelope may also stand inside a session's command, or a query with a consistency.
            (found, content) = Extract(inside);
            content = content is null ? null : Around(message, content);
        }

        id = found;
        return found.Length == 0 || content is null ? null : Address(found, content);
    }

    /// <summary>A query that was read here, for the newest state whatever its asker would have made do with.</summary>
    public static SmrQuery AsLinearizable(object query) => new(Inside(query) ?? query, ReadConsistency.Linearizable);

    private (string Id, object? Content) Extract(object message) => message switch
    {
        ShardingEnvelope envelope => (envelope.EntityId ?? "", envelope.Message),
        _ when extractor?.EntityId(message) is { Length: > 0 } id => (id, extractor.EntityMessage(message)),
        _ => ("", null),
    };

    private static object? Inside(object message) => message switch
    {
        SmrCommand command => command.Message,
        SmrQuery query => query.Message,
        SmrBoundedQuery query => query.Message,
        _ => null,
    };

    private static object Around(object message, object content) => message switch
    {
        SmrCommand command => command with { Message = content },
        SmrQuery query => query with { Message = content },

        // An index is one of a shard's log, and the aggregate may be in another shard by now. The newest state is new enough for any.
        SmrBoundedQuery { Bound.Index: > 0 } => new SmrQuery(content, ReadConsistency.Linearizable),
        SmrBoundedQuery query => query with { Message = content },
        _ => content,
    };

    private static object? Address(string id, object content)
    {
        if (Inside(content) is { } inside)
            content = Around(content, new Addressed(id, inside));
        else if (content is SmrCommand or SmrQuery or SmrBoundedQuery)
            return null;
        else
            return new Addressed(id, content);
        return content is SmrCommand { Session.Length: > 0 } command ? command with { Session = SessionNames.Of(id, command.Session) } : content;
    }
}

using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Extracts the aggregate id from a message and builds the message for the aggregate's shard. As in Cluster.Sharding, an envelope carries
/// its own id, and the user's extractor handles all other messages.
/// </summary>
internal sealed class EntityMessageExtractor(IMessageExtractor? extractor)
{
    /// <summary>Extracts the id and builds the shard's message.</summary>
    /// <param name="message">The message that the user sent to the region.</param>
    /// <param name="id">The aggregate's id; empty if the message has none.</param>
    /// <returns>The message for the shard; null if there is no content, or the id is missing or far too long.</returns>
    /// <exception cref="Exception">Any exception that the user's extractor throws.</exception>
    public object? Read(object message, out string id)
    {
        var (found, content) = Extract(message);
        if (found.Length == 0 && Unwrap(message) is { } inner)
        {
            // The envelope may also be inside a command with a session or a key, or a query with a consistency level.
            (found, content) = Extract(inner);
            content = content is null ? null : Rewrap(message, content);
        }

        id = found;
        return found.Length == 0 || content is null || AggregateIdRules.Excess(found) is not null ? null : Address(found, content);
    }

    /// <summary>Returns true if a message has an envelope, whose id is not left to the user's extractor.</summary>
    public static bool HasEnvelope(object message) => message is ShardingEnvelope || Unwrap(message) is ShardingEnvelope;

    /// <summary>Converts an extracted query to a linearizable one, whatever consistency the caller requested.</summary>
    public static SmrQuery AsLinearizable(object query) => new(Unwrap(query) ?? query, ReadConsistency.Linearizable);

    private (string Id, object? Content) Extract(object message) => message switch
    {
        ShardingEnvelope envelope => (envelope.EntityId ?? "", envelope.Message),
        _ when extractor?.EntityId(message) is { Length: > 0 } id => (id, extractor.EntityMessage(message)),
        _ => ("", null),
    };

    private static object? Unwrap(object message) => message switch
    {
        SmrCommand command => command.Message,
        SmrKeyedCommand command => command.Message,
        SmrQuery query => query.Message,
        SmrBoundedQuery query => query.Message,
        _ => null,
    };

    private static object Rewrap(object message, object content) => message switch
    {
        SmrCommand command => command with { Message = content },
        SmrKeyedCommand command => command with { Message = content },
        SmrQuery query => query with { Message = content },

        // An index refers to one shard's log, and the aggregate may have moved to another shard. A linearizable read satisfies any index.
        SmrBoundedQuery { Bound.Index: > 0 } => new SmrQuery(content, ReadConsistency.Linearizable),
        SmrBoundedQuery query => query with { Message = content },
        _ => content,
    };

    private static object? Address(string id, object content)
    {
        if (Unwrap(content) is { } inner)
            content = Rewrap(content, new AggregateMessage(id, inner));
        else if (content is SmrCommand or SmrKeyedCommand or SmrQuery or SmrBoundedQuery)
            return null;
        else
            return new AggregateMessage(id, content);
        return content is SmrCommand { Session.Length: > 0 } command
            ? command with { Session = SessionNames.Of(id, command.Session) }
            : content;
    }
}

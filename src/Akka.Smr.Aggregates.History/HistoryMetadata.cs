using System.Collections.Immutable;
using Akka.Persistence.Query;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Calls;

/// <summary>Reads an event's metadata from the history. An envelope lists the entries after its tags, but no index has them.</summary>
public static class HistoryMetadata
{
    private const string Prefix = "smr-metadata:";

    /// <summary>Returns the <see cref="AggregateEvent.Metadata"/> of an archived event; empty if it has none.</summary>
    /// <param name="envelope">The event, from <see cref="Aggregates.History.AggregateHistory.ReadJournal"/>.</param>
    public static IReadOnlyDictionary<string, string> Metadata(this EventEnvelope envelope)
    {
        ArgumentNullException.ThrowIfNull(envelope);
        return Read(envelope.Tags);
    }

    /// <summary>Returns the metadata in the notes of a row.</summary>
    internal static IReadOnlyDictionary<string, string> Read(IEnumerable<string> notes)
    {
        ImmutableSortedDictionary<string, string>.Builder? entries = null;
        foreach (var note in notes)
        {
            if (!note.StartsWith(Prefix, StringComparison.Ordinal) || note.IndexOf('=', StringComparison.Ordinal) is not (> 0 and var end))
                continue;
            entries ??= ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
            entries[Uri.UnescapeDataString(note[Prefix.Length..end])] = note[(end + 1)..];
        }

        return entries?.ToImmutable() ?? CallMetadata.None;
    }

    /// <summary>Returns one note for each entry of an event's metadata.</summary>
    internal static IEnumerable<string> NotesOf(AggregateEvent happened) => happened.Metadata.Count == 0
        ? []
        : happened.Metadata.Select(static entry => $"{Prefix}{Uri.EscapeDataString(entry.Key)}={entry.Value}");
}

namespace Akka.Smr.StateMachines.Schema;

/// <summary>A type whose objects are payloads of their own.</summary>
/// <param name="Role">The use of the objects in the state machine: one of the constants, or <see cref="RowOf"/> a table.</param>
/// <param name="Format">The serializer that is bound to the type; see <see cref="TypeShape.Format"/>.</param>
/// <param name="Name">The <see cref="TypeShape.Name"/>.</param>
internal sealed record StoredRoot(string Role, string Format, string Name)
{
    public const string Command = "command";
    public const string Query = "query";
    public const string Event = "event";
    public const string State = "state";

    /// <summary>A reply, an effect or an actor's event. Handlers do not declare those, so only a test can list them.</summary>
    public const string Result = "result";

    private const string RowPrefix = "row:";

    /// <summary>The name of the table whose values have the type; null for any other role.</summary>
    public string? Table => Role.StartsWith(RowPrefix, StringComparison.Ordinal) ? Role[RowPrefix.Length..] : null;

    public static string RowOf(string table) => RowPrefix + table;

    /// <summary>Returns true for a role in which a union and its cases are converted to each other.</summary>
    public static bool IsMessage(string role) => role is Command or Query or Event or Result;

    public static bool IsRole(string word) => IsMessage(word) || word is State || word.StartsWith(RowPrefix, StringComparison.Ordinal);
}

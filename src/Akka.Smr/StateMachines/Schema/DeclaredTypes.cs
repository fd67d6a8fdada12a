using System.Reflection;
using Akka.Actor;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>The types that the constructor of one version of a state machine or an aggregate declares.</summary>
/// <param name="Owner">The class with the user's handlers.</param>
/// <param name="Roots">Each type with its <see cref="StoredRoot.Role"/>.</param>
/// <param name="Previous">Creates the previous version; null if there is none.</param>
internal sealed record DeclaredTypes(Type Owner, IReadOnlyList<(string Role, Type Type)> Roots, Props? Previous)
{
    /// <summary>True if only the leader runs command handlers, as for an aggregate.</summary>
    public bool IsHosted { get; private init; }

    public IReadOnlyList<IDeclaredTable> Tables { get; private init; } = [];

    /// <inheritdoc cref="HostedTypes.UnreachableHandlers" />
    public IEnumerable<string> UnreachableHandlers { get; private init; } = [];

    public IEnumerable<string> DroppedTables => Owner.GetCustomAttributes<DroppedTableAttribute>().Select(static dropped => dropped.Name);

    /// <summary>The versions that the class implements.</summary>
    public (int Oldest, int Newest) Versions => Owner.GetCustomAttribute<StateMachineVersionAttribute>(inherit: true) is { } declared
        ? (declared.Since == 0 ? declared.Version : declared.Since, declared.Version)
        : (1, 1);

    /// <summary>Returns the declarations of a state machine or an entity; null for any other actor.</summary>
    public static DeclaredTypes? Of(ActorBase actor) => actor switch
    {
        IHostedEntity entity => Of(actor.GetType(), entity.Types),
        StateMachineBase { Definition: { HostedType: { } owner, HostedEntity: { } entity } } => Of(owner, entity.Types),
        StateMachineBase machine => Of(actor.GetType(), machine.Definition),
        _ => null,
    };

    private static DeclaredTypes Of(Type owner, HostedTypes hosted) => new(
        owner,
        [
            .. MessagesOf(hosted.Handlers), .. hosted.Events.Select(static type => (StoredRoot.Event, type)),
            .. hosted.States.Select(static type => (StoredRoot.State, type)),
        ],
        hosted.Previous)
    {
        IsHosted = true,
        UnreachableHandlers = hosted.UnreachableHandlers,
    };

    private static DeclaredTypes Of(Type owner, MachineDefinition definition)
    {
        List<(string Role, Type Type)> roots = [.. MessagesOf(definition.Handlers)];
        if (definition is { Rows: null, Snapshot.PartType: var state })
            roots.Add((StoredRoot.State, state));
        foreach (var table in definition.Tables)
            roots.AddRange(table.ValueTypes.Select(type => (StoredRoot.RowOf(table.Name), type)));
        return new DeclaredTypes(owner, roots, definition.Upgrade?.Previous)
        {
            Tables = definition.Tables,
            UnreachableHandlers = definition.Handlers.Unreachable,
        };
    }

    private static IEnumerable<(string Role, Type Type)> MessagesOf(HandlerTable handlers) =>
        handlers.MessageTypes.Select(type => (handlers.Search(type) is { IsQuery: true } ? StoredRoot.Query : StoredRoot.Command, type));
}

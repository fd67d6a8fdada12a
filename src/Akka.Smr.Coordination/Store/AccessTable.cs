using System.Collections.Immutable;
using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>The users and roles of etcd's clients. Their messages are never changed once they are in the table.</summary>
internal sealed record AccessTable
{
    /// <summary>The name of the role that permits everything, and of the user that must have it.</summary>
    public const string Root = "root";

    public static AccessTable Empty { get; } = new();

    /// <summary>True if permissions are enforced.</summary>
    public bool IsEnabled { get; init; }

    /// <summary>The number of changes so far.</summary>
    public long Revision { get; init; }

    public ImmutableSortedDictionary<string, StoredUser> Users { get; private init; } =
        ImmutableSortedDictionary.Create<string, StoredUser>(StringComparer.Ordinal);

    public ImmutableSortedDictionary<string, StoredRole> Roles { get; private init; } =
        ImmutableSortedDictionary.Create<string, StoredRole>(StringComparer.Ordinal);

    public AccessTable With(StoredUser user) => this with { Users = Users.SetItem(user.Name, user) };

    public AccessTable With(StoredRole role) => this with { Roles = Roles.SetItem(role.Name, role) };

    /// <summary>Adds what a snapshot part contains.</summary>
    public AccessTable With(StorePart part)
    {
        var table = part.Head is { } head ? this with { IsEnabled = head.AccessEnabled, Revision = head.AccessRevision } : this;
        table = part.Users.Aggregate(table, static (all, user) => all.With(user));
        return part.Roles.Aggregate(table, static (all, role) => all.With(role));
    }

    public AccessTable Without(StoredUser user) => this with { Users = Users.Remove(user.Name) };

    /// <summary>Also revokes the role, so that a later role of the same name has no users.</summary>
    public AccessTable Without(StoredRole role) => Users.Values.Where(user => user.Roles.Contains(role.Name))
        .Aggregate(this with { Roles = Roles.Remove(role.Name) }, (all, user) => all.Revoke(user, role.Name));

    public AccessTable Revoke(StoredUser user, string role)
    {
        var changed = user.Clone();
        changed.Roles.Remove(role);
        return With(changed);
    }
}

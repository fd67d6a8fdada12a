using Akka.Smr.Coordination;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Google.Protobuf;
using Kind = Akka.Smr.Coordination.Protos.ChangeAccess.Types.Kind;
using Store = Akka.Smr.Coordination.Coordination;

namespace Akka.Smr.Product.Simulation.Workloads.Locks;

/// <summary>
/// Gives new users a permission, and revokes it from every second one. Each node must enforce the result at once, and after every fork that
/// promises to keep it.
/// </summary>
internal sealed class StoreUsers(ClientPool clients)
{
    private const string Root = "root";

    private static readonly ByteString Key = ByteString.CopyFromUtf8("guarded");

    private readonly List<User> _users = [];
    private int _started;

    public async Task<Answer> Add(Host host)
    {
        var (name, isPermitted, startedAt) = ($"user-{++_started}", _started % 2 == 0, clients.Now);
        var permission = new Permission { PermType = Permission.Types.Kind.Readwrite, Key = Key };
        if (!_users.Exists(IsKept))
            await Change(Root, Kind.AddUser, Kind.GrantRole, Kind.Enable);
        await Change(name, Kind.AddUser, Kind.AddRole, Kind.GrantPermission, Kind.GrantRole);
        if (!isPermitted)
            await Change(name, clients.Random.Pick([Kind.RevokePermission, Kind.RevokeRole, Kind.DeleteRole, Kind.DeleteUser]));
        _users.Add(new User(name, isPermitted, startedAt, clients.Now));
        await Check(clients.Run.Pick(clients.Random) ?? host, _users[^1]);
        return Answer.None;

        async Task Change(string subject, params Kind[] kinds)
        {
            foreach (var kind in kinds)
            {
                var change = new ChangeAccess { Kind = kind, User = subject, Role = subject, Permission = permission };
                await Succeeds(Store.Get(host.System).Store.Execute<StoreStatus>(change), AccessError.UserExists);
            }
        }
    }

    public async Task<Answer> CheckAll(Host host)
    {
        foreach (var user in _users.ToList())
            await Check(host, user);
        return new Answer(SmrOutcome.Done);
    }

    private static async Task<bool> Succeeds(Task request, StoreError otherwise)
    {
        try
        {
            await request;
            return true;
        }
        catch (StoreRefusedException refused) when (refused.Code == otherwise.Code)
        {
            return false;
        }
    }

    private bool IsKept(User user) => clients.Run.Forks.All(fork => fork.EndedAt <= user.StartedAt
        || (fork.EndedAt is not null && user.DoneAt < fork.KeptBefore && !fork.Damaged.Contains("coordination")));

    // The key never exists, so its deletion creates no revision.
    private async Task Check(Host host, User user)
    {
        var (store, principal, sentAt) = (Store.Get(host.System).Store, new Principal { User = user.Name }, clients.Now);
        Task request = clients.Random.Chance(0.5)
            ? store.Execute<DeleteRangeResponse>(new DeleteRangeRequest { Key = Key, Principal = principal })
            : store.Query<RangeResponse>(new RangeRequest { Key = Key, Principal = principal });
        await Judge(request);

        // A serializable read reflects that answer, also on a replica that has just restarted or has a later change in its log.
        await Judge(store.GuardedMonotonic<RangeResponse>(new RangeRequest { Key = Key, Serializable = true, Principal = principal }));

        async Task Judge(Task sent)
        {
            var isPermitted = await Succeeds(sent, AccessError.Denied);
            if (!IsKept(user) || clients.HasForkedSince(sentAt))
                return;
            clients.Run.Count("permission checked");
            if (isPermitted != user.IsPermitted)
                clients.Run.Fail(Violations.Coordination, $"{host.Name} has {(isPermitted ? "admitted" : "refused")} {user}.");
        }
    }

    private sealed record User(string Name, bool IsPermitted, TimeSpan StartedAt, TimeSpan DoneAt);
}

using Akka.Smr.Coordination.Protos;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;
using Kind = Akka.Smr.Coordination.Protos.ImportStep.Types.Kind;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>The store's side of an import from etcd.</summary>
public sealed class ImportTests
{
    private readonly UnreplicatedStore _store = new();

    public ImportTests() => _store.Execute<ImportStatus>(new ImportStep { Kind = Kind.Begin, Source = 7, Run = 1 });

    [Fact]
    public void Delayed_step_and_step_of_a_superseded_run_are_ignored_also_after_a_snapshot()
    {
        _store.Execute(new ImportStep { Run = 1, Sequence = 2, Entries = { Entry("a") }, Position = new() { Revision = 50 } });
        _store.Restore();
        _store.Execute(new ImportStep { Run = 1, Sequence = 1, Entries = { Entry("delayed") } });
        var resumed = _store.Execute<ImportStatus>(new ImportStep { Kind = Kind.Begin, Source = 7, Run = 2 });
        _store.Execute(new ImportStep { Run = 1, Sequence = 3, Entries = { Entry("superseded") } });

        Assert.Equal(50, resumed.Progress.Position.Revision);
        Assert.Equal([Entry("a")], _store.State.Keys.All);
        _store.Refusal(new ImportStep { Kind = Kind.Begin, Source = 8, Run = 3 });
    }

    [Fact]
    public void Keys_of_a_lease_expire_only_after_the_import_and_at_once_if_etcd_has_lost_the_lease()
    {
        _store.Execute(new ImportStep { Run = 1, Sequence = 1, Entries = { Entry("kept", lease: 1), Entry("lost", lease: 2) } });
        Assert.Equal(["kept=", "lost="], KeysAfter(seconds: 3600));
        var lease = new SessionState { Id = 1, TimeToLiveMs = 60_000, LeftMs = 10_000 };
        _store.Execute(new ImportStep { Run = 1, Sequence = 2, Leases = { lease } });
        _store.Execute(new ImportStep { Kind = Kind.Finish, Run = 1, Sequence = 3 });

        Assert.Equal(["kept="], KeysAfter(seconds: 9));
        Assert.Empty(KeysAfter(seconds: 1));
        Assert.Equal(0, _store.State.KeyBytes);
    }

    [Fact]
    public void Imported_users_never_disable_authentication_or_remove_its_root()
    {
        var root = new StoredUser { Name = "root", Roles = { "root" }, Password = new() { Hash = Bytes("known"), IsImported = true } };
        _store.Execute(new ImportStep { Run = 1, Sequence = 1, Access = new() { Enabled = true, Users = { root } } });
        var other = new StoredUser { Name = "ann", Roles = { "deleted" }, Password = new() };
        _store.Execute(new ImportStep { Run = 1, Sequence = 1, Access = new() { Users = { other } } });
        Assert.Equal([root], _store.State.Access.Users.Values);

        var status = _store.Execute<ImportStatus>(new ImportStep { Run = 1, Sequence = 2, Access = new() { Users = { other } } });
        Assert.Equal(["ann"], status.UsersWithoutPassword);
        Assert.Equal([new StoredUser { Name = "ann", Password = new() }, root], _store.State.Access.Users.Values);
        Assert.True(_store.State.Access.IsEnabled);
    }

    [Theory]
    [InlineData(true, "ann= bob=set root=second")]
    [InlineData(false, "ann=first bob=set root=first")]
    public void Later_run_replaces_or_removes_the_passwords_of_an_earlier_one_but_keeps_those_set_in_the_store(bool isLevel9, string left)
    {
        _store.ReplacesPasswords = isLevel9;
        _store.State = _store.State with { Access = _store.State.Access.With(User("bob", "set")) };
        Copy(1, User("ann", "first"), User("bob", ""), User("root", "first"));
        _store.Restore();

        var status = Copy(2, User("ann", ""), User("bob", ""), User("root", "second"));

        var passwords = _store.State.Access.Users.Values.Select(static user => $"{user.Name}={user.Password.Hash.ToStringUtf8()}");
        Assert.Equal(left, string.Join(' ', passwords));
        Assert.Equal((isLevel9, isLevel9 ? "ann" : ""), (status.ReplacesPasswords, string.Concat(status.UsersWithoutPassword)));

        static StoredUser User(string name, string hash) => new() { Name = name, Password = new() { Hash = Bytes(hash) } };

        ImportStatus Copy(int sequence, params StoredUser[] users) =>
            _store.Execute<ImportStatus>(new ImportStep { Run = 1, Sequence = sequence, Access = new() { Users = { users } } });
    }

    private static KeyValue Entry(string key, long lease = 0) =>
        new() { Key = Bytes(key), CreateRevision = 10, ModRevision = 40, Version = 3, Lease = lease };

    private string[] KeysAfter(int seconds)
    {
        _store.Time += TimeSpan.FromSeconds(seconds);
        _store.Execute(new EndSessions());
        _store.Restore();
        return _store.Read("a", "z");
    }
}

using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Calls;

namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

public sealed record Claim(string Owner);
public sealed record Free(string Owner);
public sealed record Claimed(string Owner);
public sealed record Freed;
public sealed record Taken;
public sealed record Holder(string? Owner);

public sealed class Reservation : Aggregate<Holder>
{
    public Reservation()
    {
        Command<Claim>((state, c) =>
            state.Owner is null ? Persist(new Claimed(c.Owner)) : state.Owner == c.Owner ? Reply(null) : Refuse(new Taken()));
        Command<Free>((state, c) => state.Owner == c.Owner ? Persist(new Freed()).End() : Reply(null));
        Event<Claimed>((_, e) => new Holder(e.Owner));
        Event<Freed>((_, _) => new Holder(null));
    }
}

public static class UniqueNames
{
    public static async Task<TransactionResult> Rename(Smr smr, string user, string name)
    {
        var read = await smr.Aggregates("profiles").Query<ProfileState>(user, new GetProfile());
        var rename = smr.Transaction().Expect("profiles", user, read.Version);
        if (read.ValueOrThrow().Name is { } old)
            rename = rename.Execute("reservations", IdOf(old), new Free(user));
        return await rename.Execute("reservations", IdOf(name), new Claim(user)).Execute("profiles", user, new SetName(name)).Commit();
    }

    private static string IdOf(string name) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(name.Trim().ToUpperInvariant())));
}

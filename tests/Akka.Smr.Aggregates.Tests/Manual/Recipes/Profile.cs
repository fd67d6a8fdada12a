using Akka.Smr.Calls;

namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

public sealed record SetName(string Name);
public sealed record SetBio(string Text);
public sealed record GetProfile;
public sealed record NameSet(string Name);
public sealed record BioSet(string Text);
public sealed record NoProfile;
public sealed record ProfileState(string? Name, string? Bio);

public sealed class Profile : Aggregate<ProfileState>
{
    public Profile()
    {
        Command<SetName>((_, c) => Persist(new NameSet(c.Name)));
        Command<SetBio>((_, c) => this.Current().Exists ? Persist(new BioSet(c.Text)) : Refuse(new NoProfile()));
        Event<NameSet>((state, e) => state with { Name = e.Name });
        Event<BioSet>((state, e) => state with { Bio = e.Text });
        Query<GetProfile>(state => state);
    }
}

public static class Bios
{
    public static async Task<string> Save(Smr smr, string id, string text, AggregateVersion read, string user)
    {
        var profiles = smr.Aggregates("profiles");
        var result = await profiles.Execute(id, new SetBio(text), new() { IfVersion = read, Metadata = { ["user"] = user } });
        return result switch
        {
            { IsDone: true } => $"Saved as version {result.Version.Sequence}.",
            { Failure: SmrFailure.Conflict } => "The profile has changed meanwhile.",
            { RefusalValue: NoProfile } => "There is no such profile.",
            { Outcome: SmrOutcome.Unknown } => "It may have been saved.",
            _ => "It was not saved.",
        };
    }
}

using System.ComponentModel.DataAnnotations;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;

namespace Hotel;

public sealed record Register([Required, PlainText] string Name, [Required, PlainText, EmailAddress] string Email);
public sealed record ChangeEmail([Required, PlainText, EmailAddress] string Email);
public sealed record GetGuest;

public sealed record Registered(string Name, string Email);
public sealed record EmailChanged(string Email);

public sealed record GuestState(string? Name, string? Email);

/// <summary>A person. No other aggregate has personal data, so erasing this one is enough. The others know only its random id.</summary>
public sealed class Guest : Aggregate<GuestState>
{
    public const string Region = "guests";

    public Guest()
    {
        Command<Register>((_, c) => this.Current().Exists
            ? Refuse("The guest is registered already.")
            : Persist(new Registered(c.Name, c.Email)));
        Command<ChangeEmail>((_, c) => this.Current().Exists
            ? Persist(new EmailChanged(c.Email))
            : Refuse(new Missing(), "There is no such guest."));

        Event<Registered>((_, e) => new GuestState(e.Name, e.Email));
        Event<EmailChanged>((guest, e) => guest with { Email = e.Email });

        Query<GetGuest>(guest => guest);
    }
}

namespace Akka.Smr.Product.Simulation.Workloads.Money;

/// <summary>A subscriber's command that a wallet has acknowledged.</summary>
internal sealed record Delivery(Deposit Deposit, TimeSpan SentAt, TimeSpan AnsweredAt);

/// <summary>The unreliable services outside the cluster. They also record for the oracle when the application has acted.</summary>
internal sealed class BankServices(IRun run)
{
    private const int ShortRetentionSeconds = 8;
    private const double ScreeningFailureRate = 0.1;

    // It outlasts the short retention of keys.
    private static readonly TimeSpan MailOutage = TimeSpan.FromSeconds(ShortRetentionSeconds + 2);

    private readonly SeededRandom _random = run.World.RandomOf("bank services");
    private int _mailsBeforeOutage = run.Choose("mails before the outage", 1, 3, 10);
    private TimeSpan _mailReturnsAt;

    public TimeSpan KeyRetention { get; } = TimeSpan.FromSeconds(run.Choose("key retention of wallets", ShortRetentionSeconds, 3600));

    public TimeSpan Now => run.World.Now;

    /// <summary>The times at which a wallet's handler has run for an account.</summary>
    public List<(string Account, TimeSpan At)> Screenings { get; } = [];

    public List<Delivery> Deliveries { get; } = [];

    /// <summary>The accounts that were opened before the feature level was the newest. All readers may share their events' keys.</summary>
    public HashSet<string> AccountsOfEarlierLevel { get; } = [];

    public void Screen(string account)
    {
        Screenings.Add((account, Now));
        if (_random.Chance(ScreeningFailureRate))
            throw new IOException("The screening service answers 503.");
    }

    public void SendMail()
    {
        if (_mailsBeforeOutage-- == 0)
            _mailReturnsAt = Now + MailOutage;
        if (Now < _mailReturnsAt)
            throw new IOException("The mail service is down.");
    }
}

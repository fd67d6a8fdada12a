using Akka.Hosting;
using Akka.Smr.Persistence.Hosting;

namespace WalletShop;

public static class WalletHistory
{
    public static AkkaConfigurationBuilder WithWalletHistory(this AkkaConfigurationBuilder akka, string folder, string backups) => akka
        .AddHocon("akka.smr.regions.wallets.history = history", HoconAddMode.Prepend)
        .WithReplicatedJournal("history", journal =>
        {
            journal.FollowCluster = true;
            journal.BootstrapExpect = 3;
            journal.DataFolder = folder;
            journal.BackupDirectory = backups;
        });
}

using Accounts;
using Akka.Smr;

SmrGarbageCollection.UseLowLatency();
BankApplication.Build(args).Run();
